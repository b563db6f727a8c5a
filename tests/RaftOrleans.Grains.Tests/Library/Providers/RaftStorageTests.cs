using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>What Orleans promises about ETags, with states in Raft groups.</summary>
[Collection(nameof(OneApplication))]
[Tier(Tier.Gate)]
public sealed class RaftStorageTests(OneApplication application)
{
    private readonly GrainId _grain = GrainId.Create("notebook", Guid.NewGuid().ToString("N"));

    [Theory]
    [InlineData("Default")]
    [InlineData("emptied")]
    public async Task A_writer_that_has_read_an_older_state_is_refused_with_both_tags(string name)
    {
        IGrainStorage storage = Storage(name);
        GrainState<Notes> first = new(new Notes { Lines = ["first"] });
        await storage.WriteStateAsync("notes", _grain, first);
        GrainState<Notes> second = new();
        await storage.ReadStateAsync("notes", _grain, second);
        Assert.Equal((first.ETag, true), (second.ETag, second.RecordExists));
        second.State!.Lines.Add("second");
        await storage.WriteStateAsync("notes", _grain, second);

        InconsistentStateException error = await Assert.ThrowsAsync<InconsistentStateException>(
            () => storage.WriteStateAsync("notes", _grain, first));

        Assert.Equal((second.ETag, first.ETag), (error.StoredEtag, error.CurrentEtag));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("notes", _grain, first));
        await Assert.ThrowsAsync<InconsistentStateException>(
            () => storage.WriteStateAsync("notes", _grain, new GrainState<Notes>(new Notes(), "-1")));
        await storage.ReadStateAsync("notes", _grain, first);
        Assert.Equal(["first", "second"], first.State!.Lines);
    }

    [Fact]
    public async Task A_cleared_state_keeps_a_tag_that_fences_older_writers()
    {
        IGrainStorage storage = Storage("Default");
        GrainState<Notes> state = new(new Notes { Lines = ["first"] });
        await storage.WriteStateAsync("notes", _grain, state);
        await storage.ClearStateAsync("notes", _grain, state);

        Assert.False(state.RecordExists);
        Assert.NotNull(state.ETag);
        Assert.Empty(state.State!.Lines);
        await Assert.ThrowsAsync<InconsistentStateException>(
            () => storage.WriteStateAsync("notes", _grain, new GrainState<Notes>(new Notes())));
        await storage.WriteStateAsync("notes", _grain, state);
        Assert.True(state.RecordExists);
    }

    [Fact]
    public async Task Clearing_removes_the_record_where_the_configuration_says_so()
    {
        IGrainStorage storage = Storage("emptied");
        GrainState<Notes> state = new(new Notes { Lines = ["first"] });
        await storage.WriteStateAsync("notes", _grain, state);
        await storage.ClearStateAsync("notes", _grain, state);

        Assert.Equal((false, null), (state.RecordExists, state.ETag));
        await storage.WriteStateAsync("notes", _grain, new GrainState<Notes>(new Notes()));
    }

    [Fact]
    public async Task A_state_of_several_megabytes_comes_back()
    {
        IGrainStorage storage = Storage("Default");
        string line = new('x', 10 << 20);
        await storage.WriteStateAsync("notes", _grain, new GrainState<Notes>(new Notes { Lines = [line] }));
        GrainState<Notes> found = new();
        await storage.ReadStateAsync("notes", _grain, found);

        Assert.Equal(line, Assert.Single(found.State!.Lines));
    }

    [Fact]
    public async Task A_grain_finds_its_state_after_it_was_deactivated()
    {
        INotebook notebook = application.Cluster.Grains.GetGrain<INotebook>(_grain.Key.ToString()!);
        await notebook.WriteAsync("one");
        await application.Cluster.Host.DeactivateAsync(notebook);

        Assert.Equal(["one"], await notebook.ReadAsync());

        await notebook.ClearAsync();
        await application.Cluster.Host.DeactivateAsync(notebook);
        Assert.Empty(await notebook.ReadAsync());
    }

    private IGrainStorage Storage(string name) =>
        application.Cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>(name);
}
