using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>How the nodes behave: <c>options</c> and <c>options set</c>.</summary>
internal sealed class OptionCommands : ICommandGroup
{
    private readonly Argument<string[]> _changes = new("changes")
    {
        Description = "One or more Name=value: ElectionTimeoutMin=300ms ElectionTimeoutMax=600ms PreVote=false",
        Arity = ArgumentArity.OneOrMore,
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _changes.CompletionSources.Add(_ => GroupOptions.Names.Select(name => name + "="));
        var options = new Command("options", "Show the current options, their ranges, and which may change while nodes run");
        options.Add(scope.Handle(
            new Command("set", "Change options of all nodes while they run; either all changes apply or none") { _changes }, SetAsync));
        yield return scope.Handle(options, ShowAsync);
    }

    private static Task<int> ShowAsync(Invocation run, CancellationToken cancellation) => run.ShowAsync<OptionsAnswer>(
        "options",
        answer => run.Terminal.Table(
            ["option", "value", "usually", "allowed", "while nodes run"],
            answer.Options,
            static option => [option.Name, option.Value, option.Usual, option.Allowed, WhileRunning(option)]),
        cancellation);

    private static string WhileRunning(OptionRow option) => option.Change switch
    {
        "any" => "may change",
        "rising" => $"may rise: {option.Reason}",
        _ => $"may not: {option.Reason}",
    };

    private async Task<int> SetAsync(Invocation run, CancellationToken cancellation)
    {
        Dictionary<string, string> changes = new(StringComparer.OrdinalIgnoreCase);
        foreach (string text in run.Get(_changes))
        {
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0 || equals == text.Length - 1)
            {
                throw CommandException.Usage(
                    $"'{text}' must have the form Name=value, for example PreVote=false", "run `raft options` to see all options");
            }

            string name = text[..equals];
            if (!changes.TryAdd(name, text[(equals + 1)..]))
            {
                throw CommandException.Usage($"{name} is given twice");
            }
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<OptionsAnswer> answer = await connection.PatchAsync<OptionsAnswer>("options", changes, cancellation);
        IEnumerable<string> inForce = answer.Value.Options
            .Where(option => changes.ContainsKey(option.Name))
            .Select(option => $"{option.Name} is {option.Value}");
        return run.Done(Terminal.Clean($"{Prose.List(inForce)} on all nodes"), answer);
    }
}
