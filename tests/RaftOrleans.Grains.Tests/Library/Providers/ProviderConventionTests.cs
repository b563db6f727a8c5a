using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Hosting;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>An application brings the ways in which it has configured Orleans' own providers.</summary>
[Tier(Tier.Gate)]
public sealed class ProviderConventionTests
{
    private const string Section = "Orleans:GrainStorage:Default";

    [Theory]
    [InlineData($"{Section}:ConnectionString=Host", "ConnectionString is not a setting and has no effect; Raft uses no database")]
    [InlineData($"{Section}:ServiceKey=redis", "ServiceKey is not a setting and has no effect; Raft uses no database")]
    [InlineData($"{Section}:NumStorageGrains=3", "NumStorageGrains is not a setting and has no effect; Groups says")]
    [InlineData($"{Section}:GrainStorageSerializer=binary", "name its key in SerializerKey")]
    [InlineData("named-options", "RaftGrainStorageOptions.DeleteStateOnClear is set after the grain storage 'Default' was added")]
    [InlineData("memory-options", "MemoryGrainStorageOptions are set for 'Default', but that is a Raft storage")]
    public void A_setting_without_effect_is_named_at_the_start_with_what_to_use(string line, string warning)
    {
        using ExistingApplication application = new();
        string lines = line.Contains('=', StringComparison.Ordinal) ? $"{line} orleans" : line;

        Assert.Contains(warning, application.Check($"data {ExistingApplication.RaftStorage} {lines}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{Section}:SerializerKey=binary {Section}:DeleteStateOnClear=true {Section}:Timeout=5s binary")]
    [InlineData($"{Section}:Raft:ElectionTimeoutMax=3s {Section}:ServiceKey= orleans")]
    [InlineData($"{Section}:DeleteStateOnClear=true named-options")]
    [InlineData("other-memory-options")]
    public void Settings_that_have_their_effect_cause_no_warning(string lines)
    {
        using ExistingApplication application = new();

        string warnings = application.Check($"data {ExistingApplication.RaftStorage} {lines}");

        Assert.DoesNotContain("effect;", warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_storage_that_is_added_twice_is_refused_only_with_two_numbers_of_groups()
    {
        using ExistingApplication application = new();

        application.Check($"data {ExistingApplication.RaftStorage} storage");
        OrleansConfigurationException refusal = Assert.Throws<OrleansConfigurationException>(
            () => application.Build($"data {ExistingApplication.RaftStorage} {Section}:Groups=8 storage"));

        Assert.Contains("'Default' is added twice, with Groups of 8 and 4", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"{ExistingApplication.RaftStorage} {Section}:SerializerKey=binary binary")]
    [InlineData("storage named-serializer")]
    public async Task A_new_cluster_stores_its_first_state_with_the_chosen_serializer(string lines)
    {
        using ExistingApplication application = new();

        await application.RunAsync($"data {lines}", static async (host, _) =>
        {
            await WriteAsync(host, "new");
            Assert.Equal("10 coins, hat", await ReadAsync(host, "new"));
        });
    }

    [Fact]
    public async Task A_key_without_a_serializer_stops_the_start()
    {
        using ExistingApplication application = new();

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => application.RunAsync(
            $"data {ExistingApplication.RaftStorage} {Section}:SerializerKey=unknown orleans", static (_, _) => Task.CompletedTask));

        Assert.Contains("is 'unknown', but no IGrainStorageSerializer has that key", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data raft-silo storage reminders directory")]
    [InlineData("data members raft-silo storage")]
    [InlineData("data storage")]
    public void A_host_that_is_only_built_opens_no_file(string lines)
    {
        using ExistingApplication application = new();

        application.Build($"ports {lines}");

        Assert.False(Directory.Exists(application.Data));
    }

    private static Task WriteAsync(IHost silo, string key) =>
        silo.Get<IGrainStorage>().WriteStateAsync("purse", GrainId.Create("purse", key), new GrainState<Purse>(Purse.WithHat()));

    private static async Task<string> ReadAsync(IHost silo, string key)
    {
        GrainState<Purse> state = new();
        await silo.Get<IGrainStorage>().ReadStateAsync("purse", GrainId.Create("purse", key), state);
        return $"{state.State}";
    }
}
