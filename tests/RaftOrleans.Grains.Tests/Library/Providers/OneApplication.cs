namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>One silo of an ordinary application that the tests of a collection share.</summary>
public sealed class OneApplication : IAsyncLifetime
{
    internal ApplicationCluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync() => Cluster = await ApplicationCluster.StartAsync(
        1,
        ("GrainStorage:Default:ProviderType", "Raft"),
        ("GrainStorage:Default:Groups", "1"),
        ("GrainStorage:Default:Nodes", "1"),
        ("GrainStorage:emptied:ProviderType", "Raft"),
        ("GrainStorage:emptied:Groups", "1"),
        ("GrainStorage:emptied:Nodes", "1"),
        ("GrainStorage:emptied:DeleteStateOnClear", "true"),
        ("GrainDirectory:Default:ProviderType", "Raft"),
        ("GrainDirectory:Default:Lease", "00:00:06"),
        ("GrainDirectory:Default:Nodes", "1"),
        ("Reminders:ProviderType", "Raft"),
        ("Reminders:Nodes", "1"));

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}

[CollectionDefinition(nameof(OneApplication))]
public sealed class OneApplicationDefinition : ICollectionFixture<OneApplication>;
