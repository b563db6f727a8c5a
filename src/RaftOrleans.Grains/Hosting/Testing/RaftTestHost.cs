using Microsoft.Extensions.Hosting;

namespace RaftOrleans;

/// <summary>Runs an application with Raft groups on Orleans' TestingHost.</summary>
public static class RaftTestHost
{
    /// <summary>Creates the argument for <c>InProcessTestClusterBuilder.ConfigureHost</c>, which adds Raft to all silos and to the client.</summary>
    /// <remarks>
    /// The silos share the disks of their nodes in memory, so the data survives silos that the test stops or kills. Use each result for one
    /// cluster only. A later call of <c>AddRaftSilo</c> leaves names, ports, files and clustering to the test cluster.
    /// </remarks>
    /// <param name="silos">How many silos must run before groups are created; 1 to 1,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is out of its range.</exception>
    public static Action<IHostApplicationBuilder> Setup(int silos = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(silos, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(silos, 1_000);
        TestClusterPart part = new(silos, new ProcessDocuments());
        return host => TestHostSetup.AddTo(host, part);
    }
}
