using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests;

/// <summary>A cluster that the tests of a collection share; each uses groups of its own.</summary>
public abstract class SharedCluster(int silos) : IAsyncLifetime
{
    internal RaftCluster Cluster { get; private set; } = null!;

    /// <summary>Its world as the tests of the contract use it, from inside the first silo.</summary>
    public WorldUnderTest World => WorldOf(Cluster.Lab);

    public virtual async Task InitializeAsync() => Cluster = await RaftCluster.StartAsync(silos, configureSilo: Configure);

    public virtual async Task DisposeAsync() => await Cluster.DisposeAsync();

    /// <summary>Its world through <paramref name="lab"/>.</summary>
    public WorldUnderTest WorldOf(OrleansLab lab) => new(test => Cluster.RunAsync(lab, test)) { Options = TestGroup.Options };

    /// <summary>What is special about the silos.</summary>
    private protected virtual void Configure(ISiloBuilder silo)
    {
    }
}
