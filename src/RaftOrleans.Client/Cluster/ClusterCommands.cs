using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The cluster as a whole: <c>cluster</c>, <c>silos</c> and <c>upgrade</c>, with their subcommands.</summary>
internal sealed class ClusterCommands : ICommandGroup
{
    private const int MaxListedNodes = 1_000;

    private static readonly TimeSpan DefaultGiveUpAfter = TimeSpan.FromMinutes(1);

    private readonly Argument<string> _switch = new("state") { Description = "on or off" };
    private readonly Argument<string> _silo = new("name") { Description = "The silo, as cluster lists it" };
    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Exit as soon as the cluster has accepted the command" };
    private readonly Option<string?> _giveUpAfter = new("--give-up-after")
    {
        Description = "How long an obstacle may last, or the host may not answer, in seconds or with a unit [default: 1m]",
        HelpName = "time",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _switch.AcceptOnly("on", "off");
        Command cluster = new("cluster", "Show silos, groups in trouble and repairs (exit code 1 unless the cluster is healthy)")
        {
            scope.Handle(new Command("maintenance", "Suspend automatic repairs and moves, or resume them") { _switch }, MaintenanceAsync),
        };
        yield return scope.Handle(cluster, ShowAsync);

        Command silos = new("silos", "Orleans world: list the silos and the nodes on each")
        {
            Emptying(scope, "drain", "Move all nodes away from a silo, and wait until its process may be stopped"),
            Emptying(scope, "remove", "Drain a silo, and let the cluster forget it once it has stopped"),
            scope.Handle(new Command("resume", "Let a drained or removed silo take nodes again") { _silo }, ResumeAsync),
        };
        yield return scope.Handle(silos, ListAsync);

        yield return new Command("upgrade", "Complete an upgrade of RaftOrleans")
        {
            scope.Handle(
                new Command("finish", "Raise the version of the cluster now; the old program cannot come back afterwards"),
                static (run, cancellation) => ChangeAsync(run, "/api/cluster/upgrade/finish", new { }, cancellation)),
        };
    }

    private static async Task<int> ShowAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<ClusterAnswer> answer = await connection.GetAsync<ClusterAnswer>("/api/cluster", cancellation);
        run.Show(answer, cluster => ClusterPrinter.Print(run.Terminal, cluster));
        return answer.Value.Health == "healthy" ? ExitCode.Done : ExitCode.Failed;
    }

    private static Task<int> ListAsync(Invocation run, CancellationToken cancellation) => run.ShowAsync<SilosAnswer>(
        "/api/silos",
        answer => run.Terminal.Table(
            ["silo", "address", "status", "nodes"], answer.Silos, static silo => [silo.Name, silo.Address, silo.Status, NodesOf(silo)]),
        cancellation);

    private static string NodesOf(LabSilo silo)
    {
        string more = silo.Nodes.Count > MaxListedNodes ? $" and {silo.Nodes.Count - MaxListedNodes:N0} more" : "";
        return silo.Nodes.Count == 0 ? "-" : string.Join(' ', silo.Nodes.Take(MaxListedNodes)) + more;
    }

    private static async Task<int> ChangeAsync(Invocation run, string route, object request, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<ControlAnswer> answer = await connection.PostAsync<ControlAnswer>(route, request, cancellation);
        return run.Done(Terminal.Clean(answer.Value.Message), answer);
    }

    private Task<int> MaintenanceAsync(Invocation run, CancellationToken cancellation) =>
        ChangeAsync(run, "/api/cluster/maintenance", new MaintenanceRequest(run.Get(_switch) == "on"), cancellation);

    private Task<int> ResumeAsync(Invocation run, CancellationToken cancellation) =>
        ChangeAsync(run, "/api/silos/resume", new SiloRequest(run.Get(_silo)), cancellation);

    private Command Emptying(CommandScope scope, string verb, string description) =>
        scope.Handle(new Command(verb, description) { _silo, _noWait, _giveUpAfter }, (run, cancellation) =>
        {
            run.Use.WarnIf(run.Get(_noWait), "with --no-wait", _giveUpAfter);
            TimeSpan giveUpAfter = run.Get(_giveUpAfter) is { } text
                ? DurationArgument.Parse(_giveUpAfter.Name, text, "s", "from 0 to 24h, for example 30 or 5m")
                : DefaultGiveUpAfter;
            return new SiloDrain(run, verb, run.Get(_silo), giveUpAfter).RunAsync(waits: !run.Get(_noWait), cancellation);
        });
}
