using Aspire.Hosting.Dotnet;
using Microsoft.Extensions.Configuration;

namespace Carts.AppHost;

public static class RaftSilos
{
    /// <summary>Runs a project as the founding silos of one cluster on this machine.</summary>
    /// <remarks>
    /// <c>WithReplicas</c> cannot do that, because each silo needs its own member address and directory, and the same ones at every start. The section
    /// <paramref name="name"/> of the configuration may set <c>Data</c>, and the first <c>MemberPort</c> and <c>HttpPort</c>.
    /// </remarks>
    public static IReadOnlyList<IResourceBuilder<DotnetProjectResource>> AddRaftSilos(
        this IDistributedApplicationBuilder builder, string name, string project, int count = 3)
    {
        IConfiguration settings = builder.Configuration.GetSection(name);
        string data = Path.GetFullPath(settings["Data"] ?? "data", builder.AppHostDirectory);
        string[] members = [.. Enumerable.Range(settings.GetValue("MemberPort", 11101), count).Select(port => $"127.0.0.1:{port}")];

        // No silo may WaitFor another, because the first start of each waits for all the others.
        return [.. members.Select((self, place) => AddSilo($"{name}-{place + 1}", self, settings.GetValue("HttpPort", 8081) + place))];

        IResourceBuilder<DotnetProjectResource> AddSilo(string silo, string self, int httpPort) => builder
            .AddDotnetProject(silo, project, static options => options.ExcludeLaunchProfile = true)
            .WithEnvironment("Raft__Members", string.Join(',', members))
            .WithEnvironment("Raft__Self", self)
            .WithEnvironment("Raft__Name", silo)
            .WithEnvironment("Raft__Data", Path.Combine(data, silo))
            .WithHttpEndpoint(httpPort, isProxied: false)
            .WithHttpHealthCheck("/health/ready")
            .WithHttpHealthCheck("/health/cluster");
    }
}
