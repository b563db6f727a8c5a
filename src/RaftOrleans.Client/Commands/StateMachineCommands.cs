using System.CommandLine;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Whatever a group replicates, in its own words: <c>call</c> and <c>ask</c>.</summary>
internal sealed class StateMachineCommands : ICommandGroup
{
    private readonly Argument<string[]> _words = new("words")
    {
        Description = "The name and its arguments: add 5, acquire printer; groups machines lists all",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<long?> _session = new("--session")
    {
        Description = "The client session of the command",
        HelpName = "number",
    };

    private readonly Option<long?> _sequence = new("--sequence")
    {
        Description = "With --session: its sequence number (1, 2, 3, ...); reuse a number to retry that command",
        HelpName = "number",
    };

    private readonly Option<string?> _consistency = new("--consistency")
    {
        Description = "The same as for get",
        HelpName = string.Join('|', ReadArguments.Words),
    };

    private readonly NodeOption _node = new();

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _consistency.AcceptOnly([.. ReadArguments.Words]);
        yield return scope.Handle(
            _node.AddTo(
                new Command("call", "Send a command to the group's state machine (exit code 1 when it is rejected)")
                {
                    _words, _session, _sequence,
                },
                scope),
            CallAsync);
        yield return scope.Handle(
            _node.AddTo(new Command("ask", "Query the group's state machine") { _words, _consistency }, scope), AskAsync);
    }

    private async Task<int> CallAsync(Invocation run, CancellationToken cancellation)
    {
        long? session = Positive("--session", run.Get(_session));
        long? sequence = Positive("--sequence", run.Get(_sequence));
        if (session is null != sequence is null)
        {
            throw session is null
                ? CommandException.Usage("--sequence requires --session")
                : CommandException.Usage("--session requires --sequence: the command's number in the session, 1, 2, 3, ...");
        }

        RaftConnection connection = await run.ConnectAsync(cancellation);
        string? node = await _node.FindAsync(run, cancellation);
        Web.CallRequest request = new([.. run.Get(_words).Select(word => JsonSerializer.SerializeToElement(word))])
        {
            Session = session,
            Sequence = sequence,
        };
        Answer<CallAnswer> answer = await connection.ChangeAsync<CallAnswer>("call", request, node, connection.Timeout, cancellation);
        (bool isSuccess, long index, _, JsonElement result) = answer.Value;
        string shown = result.ValueKind == JsonValueKind.Object && result.EnumerateObject().Any() ? $": {ValueArgument.Format(result)}" : "";
        return run.Judge(answer, isSuccess, $"ok, committed, index {index}{shown}", Refusal(result));
    }

    private async Task<int> AskAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        string? node = await _node.FindAsync(run, cancellation);
        string words = string.Join('&', run.Get(_words).Select(word => $"word={Uri.EscapeDataString(word)}"));
        string choice = RaftConnection.QueryOf(new ReadArguments(run.Get(_consistency) ?? "linearizable"), node);
        Answer<AskAnswer> answer = await connection.GetAsync<AskAnswer>($"ask?{words}&{choice}", cancellation);
        int exitCode = run.Judge(answer, answer.Value.Success, ValueArgument.Format(answer.Value.Result), Refusal(answer.Value.Result));
        if (run.Get(_words)[0].IsWord("list") && WholeStateBuilder.IsPage(answer.Value.Result))
        {
            run.Terminal.Warn(
                "this is only one page of the list",
                $"for the whole state, run `raft state --group {ShellWord.Quoted(connection.Group)}`");
        }

        return exitCode;
    }

    private static string Refusal(JsonElement result) =>
        result.ValueKind == JsonValueKind.Object && result.TryGetProperty("error", out JsonElement error) && error.ValueKind == JsonValueKind.String
            ? $"refused: {error.GetString()}"
            : $"refused: {ValueArgument.Format(result)}";

    private static long? Positive(string option, long? number) => number is < 1
        ? throw CommandException.Usage($"{option} is {number}; it must be 1 or more")
        : number;
}
