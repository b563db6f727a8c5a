using Microsoft.Extensions.Options;
using Orleans.Configuration;
using static RaftOrleans.Grains.Tests.Hosting.ExistingApplication;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>An application keeps its settings, services and filters.</summary>
[Tier(Tier.Gate)]
public sealed class GuestTests : IDisposable
{
    private readonly ExistingApplication _application = new();

    public void Dispose() => _application.Dispose();

    /// <remarks>The number says how many rows of the table in the manual apply.</remarks>
    [Theory]
    [InlineData("data own-clustering storage reminders", 1)]
    [InlineData("data own-clustering storage reminders directory", 2)]
    [InlineData("data members own-clustering storage reminders directory raft-silo", 3)]
    public void The_library_changes_what_the_manual_lists_and_nothing_else(string lines, int rows)
    {
        SiloPicture before = SiloPicture.Of(_application, "Orleans:EnableDistributedTracing=true own-clustering memory memory-reminders");
        SiloPicture after = SiloPicture.Of(_application, $"Orleans:EnableDistributedTracing=true memory memory-reminders {lines}");

        // Options are compared by their values. The address of the machine may be loopback anyway.
        IEnumerable<string> changed = Subjects(after.Services.Except(before.Services).Concat(before.Services.Except(after.Services)))
            .Intersect(Subjects(before.Services)).Except(["IConfigureOptions", "IPostConfigureOptions"])
            .Union(Subjects(after.Options.Except(before.Options))).Union(rows == 3 ? ["AdvertisedIPAddress"] : []);
        IEnumerable<string> listed = File.ReadLines(Path.Combine(RepositoryTop.Find(), "docs", "library", "hosting.md"))
            .SkipWhile(static line => !line.StartsWith("| with |", StringComparison.Ordinal)).Skip(2).Take(rows)
            .SelectMany(static row => row[row.IndexOf('|', 1)..].Split('`').Where(static (_, place) => place % 2 == 1));
        Assert.Empty(changed.Except(listed).Select(static name => $"not listed: {name}").Concat(listed.Except(changed)));

        static IEnumerable<string> Subjects(IEnumerable<string> lines) => lines.Select(static line => line.Split(' ')[0]);
    }

    [Theory]
    [InlineData("tuned raft-silo")]
    [InlineData("raft-silo tuned")]
    public void Every_default_yields_to_the_application(string lines) => Assert.Equal(
        SiloPicture.Of(_application, "Logging:LogLevel:Polly=Information own-clustering tuned").Options,
        SiloPicture.Of(_application, $"Logging:LogLevel:Polly=Information data members {RaftStorage} {lines}").Options);

    [Theory]
    [InlineData("usual-ports raft-silo", 11111, 30000)]
    [InlineData("raft-silo usual-ports", 11111, 30000)]
    [InlineData("data members storage usual-ports", 11111, 30000)]
    [InlineData("data own-clustering usual-ports storage", 11111, 30000)]
    [InlineData("raft-silo localhost", 5001, 5002)]
    [InlineData("localhost storage", 5001, 5002)]
    public void Ports_in_code_count_also_if_they_are_the_usual_ones_unless_localhost_clustering_sets_them(string lines, int silo, int gateway)
    {
        EndpointOptions endpoints = _application.Build($"Raft:Port=5001 Raft:GatewayPort=5002 {lines}").Get<IOptions<EndpointOptions>>().Value;

        Assert.Equal((silo, gateway), (endpoints.SiloPort, endpoints.GatewayPort));
    }

    [Theory]
    [InlineData("autofac")]
    [InlineData("sign-in-but-raft")]
    public Task A_filter_of_the_application_still_guards_its_grains(string filter) => _application.RunAsync($"data {RaftStorage} {filter} localhost", static async (_, notebook) =>
    {
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => notebook.WriteAsync("anonymous"));
        RequestContext.Set("user", "someone");
        await notebook.WriteAsync("signed in");

        Assert.Equal(["signed in"], await notebook.ReadAsync());
    });

    [Theory]
    [InlineData("sign-in")]
    [InlineData("sign-out")]
    public async Task A_filter_that_stops_the_calls_of_the_library_is_reported_at_the_start(string filter) => Assert.Matches(
        "a grain call filter of the application .* UnauthorizedAccessException: no user.*context.IsRaftCall",
        (await Assert.ThrowsAsync<OrleansConfigurationException>(() => _application.RunAsync($"storage {filter}", static (_, _) => Task.CompletedTask))).Message);
}
