using System.CommandLine;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Client;

/// <summary>Groups: <c>groups</c>, <c>groups create</c>, <c>groups delete</c>, <c>groups machines</c>.</summary>
internal sealed class GroupCommands : ICommandGroup
{
    private const int MostRows = 1_000;

    /// <summary>A longer list is too much for a glance, so it gets sums.</summary>
    private const int FewRows = 30;

    private readonly Option<string?> _search =
        new("--search") { Description = "Only groups whose names contain this, ignoring case", HelpName = "text" };
    private readonly Option<string?> _after = new("--after") { Description = "Only groups after this name", HelpName = "name" };
    private readonly Option<int?> _limit =
        new("--limit") { Description = $"Maximum number of groups [default: {MostRows}, with --json all]", HelpName = "n" };
    private readonly Argument<string> _name = new("name") { Description = "Letters, digits, '-', '_' or '.', a letter or digit first" };
    private readonly Option<int> _nodes = new("--nodes")
    {
        Description = $"How many nodes, 1 to {GroupSpecification.MaxNodes}",
        DefaultValueFactory = _ => 3,
        HelpName = "n",
    };

    private readonly Option<string?> _machine = new("--machine")
    {
        Description = $"Its state machine, from: groups machines [default: {StateMachineRegistry.KeyValue}]",
        HelpName = "name",
    };

    private readonly Option<string?> _variant =
        new("--variant") { Description = "A variant of Raft that the host has loaded [default: standard]", HelpName = "name" };

    private readonly Option<bool> _numbered = new("--numbered-nodes") { Description = "Name its nodes 1, 2, 3 instead of n1, n2, n3" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        var groups = new Command("groups", "List the groups") { _search, _after, _limit };
        groups.Add(scope.Handle(
            new Command("create", "Create a group and start its nodes n1, n2, ...") { _name, _nodes, _machine, _numbered, _variant },
            CreateAsync));
        groups.Add(scope.Handle(new Command("delete", "Delete a group and all its data") { _name }, DeleteAsync));
        groups.Add(scope.Handle(
            new Command("machines", "List the state machines, with their commands for call and queries for ask"), MachinesAsync));
        yield return scope.Handle(groups, ListAsync);
    }

    private async Task<int> ListAsync(Invocation run, CancellationToken cancellation)
    {
        string route = "/api/groups" + QueryString.Create(new Dictionary<string, string?>
        {
            ["search"] = run.Get(_search),
            ["after"] = run.Get(_after),
            ["limit"] = $"{run.InRange(_limit, 1, int.MaxValue) ?? (run.Json ? null : MostRows)}",
        }.Where(static parameter => !string.IsNullOrEmpty(parameter.Value)));
        RaftConnection connection = await run.ConnectAsync(cancellation);
        return run.Show(await connection.GetAsync<GroupsAnswer>(route, cancellation), answer =>
        {
            bool hasFaults = answer.Groups.Any(static group => group.Faults is { Count: > 0 });
            run.Terminal.Table(
                ["group", Column.Right("nodes"), "leader", "replicates", new Column("faults").OnlyIf(hasFaults)],
                answer.Groups,
                static group => [group.Name, $"{group.Nodes}", group.Leader ?? "-", group.StateMachine, string.Join("; ", group.Faults ?? [])]);
            if (answer.Total > Math.Min(answer.Groups.Count, FewRows))
            {
                WriteSums(run.Terminal, answer);
            }
        });
    }

    private static void WriteSums(Terminal terminal, GroupsAnswer answer)
    {
        string found = answer.Found < answer.Total ? $", {answer.Found:N0} found" : "";
        string next = answer.Next is null ? "" : $"; the next page: --after {Terminal.Clean(answer.Next)}";
        terminal.Line($"{Plural.Of(answer.Total, "group")}{found}, {answer.Groups.Count:N0} shown{next}");
        foreach (LeaderCount silo in answer.Leaders ?? [])
        {
            terminal.Line($"{Plural.Of(silo.Leaders, "leader")}{(silo.Silo is null ? "" : $" on {Terminal.Clean(silo.Silo)}")}, {silo.Asleep:N0} asleep");
        }
    }

    private async Task<int> CreateAsync(Invocation run, CancellationToken cancellation)
    {
        var specification = new GroupSpecification { Name = run.Get(_name), Nodes = run.Get(_nodes) };
        if (specification.Validate() is [var error, ..])
        {
            throw CommandException.Usage(error);
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        string? machine = run.Get(_machine);
        GroupRequest request = new(specification.Name, specification.Nodes, machine, run.Get(_numbered) ? true : null, run.Get(_variant));
        await connection.PostAsync<JsonElement>("/api/groups", request, cancellation);
        string of = machine is null ? "" : $" of {machine}";
        return run.Done(
            $"created group {specification.Name}{of} with {Plural.Of(specification.Nodes, "node")}; "
            + $"use it with --group {specification.Name}",
            new
            {
                action = "create",
                name = specification.Name,
                nodes = specification.Nodes,
                stateMachine = machine ?? StateMachineRegistry.KeyValue,
            });
    }

    private static Task<int> MachinesAsync(Invocation run, CancellationToken cancellation) => run.ShowAsync<StateMachinesAnswer>(
        "/api/state_machines",
        answer => run.Terminal.Table(["machine", "words", "meaning"], answer.StateMachines.SelectMany(RowsOf)),
        cancellation);

    private static IEnumerable<string[]> RowsOf(StateMachineDescription machine) =>
    [
        [machine.Name, "", machine.Summary],
        .. machine.Commands.Select(static usage => new[] { "", $"call {usage.Form}", usage.Meaning }),
        .. machine.Queries.Select(static usage => new[] { "", $"ask {usage.Form}", usage.Meaning }),
    ];

    private async Task<int> DeleteAsync(Invocation run, CancellationToken cancellation)
    {
        string name = run.Get(_name);
        if (new GroupSpecification { Name = name }.Validate() is [var error, ..])
        {
            throw CommandException.Usage(error);
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        await connection.DeleteAsync($"/api/groups/{Uri.EscapeDataString(name)}", cancellation);
        return run.Done($"deleted group {name}", new { action = "delete", name });
    }
}
