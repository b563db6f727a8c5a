using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Where grains are active, in a Raft group.</summary>
[Collection(nameof(OneApplication))]
[Tier(Tier.Gate)]
public sealed class RaftDirectoryTests(OneApplication application)
{
    private readonly IServiceProvider _silo = application.Cluster.Host.Silos[0].ServiceProvider;
    private readonly GrainId _grain = GrainId.Create("lost", Guid.NewGuid().ToString("N"));

    private IGrainDirectory Directory => _silo.GetRequiredKeyedService<IGrainDirectory>("default");

    [Fact]
    public async Task Grains_of_the_application_are_there_and_those_of_raft_groups_are_not()
    {
        INotebook notebook = application.Cluster.Grains.GetGrain<INotebook>(Guid.NewGuid().ToString("N"));
        await notebook.ReadAsync();

        GrainAddress? found = await Directory.Lookup(notebook.GetGrainId());

        Assert.Equal(application.Cluster.Host.Silos[0].SiloAddress, found!.SiloAddress);
        IGrainFactory grains = _silo.GetRequiredService<IGrainFactory>();
        Assert.Null(await Directory.Lookup(grains.GetNode("orleans-directory-default", NodeId.Of(1)).GetGrainId()));
        Assert.Null(await Directory.Lookup(grains.GetControl("orleans-directory-default").GetGrainId()));
        Assert.Null(await Directory.Lookup(grains.GetDirectory().GetGrainId()));
    }

    [Fact]
    public async Task An_entry_is_only_replaced_by_a_writer_that_names_it()
    {
        GrainAddress first = Address("10.0.0.1:11111@1");
        GrainAddress second = Address("10.0.0.2:11111@1");
        Assert.Equal(first, await Directory.Register(first, second));
        Assert.Equal(first, await Directory.Register(second, null));
        Assert.Equal(first, await Directory.Register(second, second));

        Assert.Equal(second, await Directory.Register(second, first));

        await Directory.Unregister(first);
        Assert.Equal(second, await Directory.Lookup(_grain));
        await Directory.Unregister(second);
        Assert.Null(await Directory.Lookup(_grain));
    }

    [Fact]
    public async Task The_activation_of_a_lost_silo_is_replaced_when_its_lease_is_over()
    {
        SiloLeases leases = _silo.GetRequiredKeyedService<SiloLeases>("default");
        GrainAddress lost = Address("10.0.0.3:11111@1");
        string lease = $"silo/{lost.SiloAddress!.ToParsableString()}";
        long start = TimeProvider.System.GetTimestamp();

        // Earlier releases wrote empty leases.
        await leases.Directory.Entries.PutAsync(lease, 0, default);
        await Directory.Register(lost, null);
        GrainAddress next = Address("10.0.0.4:11111@1");

        Assert.Equal(next, await Directory.Register(next, lost));

        Assert.InRange(TimeProvider.System.GetElapsedTime(start), TimeSpan.FromSeconds(6), TestGroup.Patience);
    }

    [Fact]
    public async Task Entries_and_lease_of_a_lost_silo_are_removed()
    {
        GrainAddress lost = Address("10.0.0.5:11111@1");
        GrainAddress other = Address("10.0.0.6:11111@1", GrainId.Create("lost", "other"));
        await Directory.Register(lost, null);
        await Directory.Register(other, null);

        await ((GroupGrainDirectory)Directory).RemoveAsync([lost.SiloAddress!]);

        Assert.Null(await Directory.Lookup(lost.GrainId));
        Assert.Equal(other, await Directory.Lookup(other.GrainId));
    }

    private GrainAddress Address(string silo, GrainId? grain = null) => new()
    {
        GrainId = grain ?? _grain,
        ActivationId = ActivationId.NewId(),
        SiloAddress = SiloAddress.FromParsableString(silo),
    };
}
