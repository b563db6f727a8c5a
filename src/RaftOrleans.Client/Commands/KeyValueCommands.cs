using System.CommandLine;
using System.Text.Json;

namespace RaftOrleans.Client;

internal sealed class KeyValueCommands : ICommandGroup
{
    private const string ValueHelp = "JSON, or otherwise text: 10, true, '{\"a\": 1}', hello";

    private readonly Argument<string> _key = new("key") { Description = "The key" };
    private readonly Argument<string> _value = new("value") { Description = ValueHelp };
    private readonly Argument<string> _expected = new("expected")
    {
        Description = "The value the key must hold; null: it must be absent or null",
    };
    private readonly Argument<string> _new = new("new") { Description = ValueHelp };

    private readonly WriteOptions _write = new();

    private readonly Option<string?> _consistency = new("--consistency")
    {
        Description = "linearizable: all that was acknowledged before; lease: by the leader's lease; bounded: at most --max-age old; "
            + "session: at least --min-index; stale: what the node has",
        HelpName = string.Join('|', ReadArguments.Words),
    };

    private readonly Option<string?> _maxAge = new("--max-age")
    {
        Description = "For bounded reads: how old, such as 500ms",
        HelpName = "time",
    };

    private readonly Option<long> _minIndex = new("--min-index")
    {
        Description = "For session reads: the index of the last answer, which must be applied",
        HelpName = "index",
    };

    private readonly NodeOption _node = new();

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _consistency.AcceptOnly([.. ReadArguments.Words]);
        Command set = new("set", "Set a key to a value") { _key, _value };
        Command get = new("get", "Read a key (exit code 1 when it is absent)") { _key, _consistency, _maxAge, _minIndex };
        set.Aliases.Add("write");
        get.Aliases.Add("read");
        yield return Write("set", set, run => new SetRequest(Key(run), Value(run)));
        yield return scope.Handle(_node.AddTo(get, scope), GetAsync);
        yield return Write("delete", new Command("delete", "Delete a key") { _key }, run => new DeleteRequest(Key(run)));
        yield return Write(
            "cas",
            new Command("cas", "Set a key if it holds the expected value (exit code 1 when it does not)") { _key, _expected, _new },
            run => new CasRequest(Key(run), ValueArgument.Parse(run.Get(_expected)), ValueArgument.Parse(run.Get(_new))));
        yield return Write(
            "append",
            new Command("append", "Append a value to the array that a key holds") { _key, _value },
            run => new SetRequest(Key(run), Value(run)));
        yield return scope.Handle(_node.AddTo(new Command("state", "Show all keys and values"), scope), StateAsync);

        Command Write(string route, Command command, Func<Invocation, ChangeRequest> read) => scope.Handle(
            _write.AddTo(_node.AddTo(command, scope)), (run, cancellation) => WriteAsync(run, route, _write.Place(run, read(run)), cancellation));
    }

    private async Task<int> WriteAsync(Invocation run, string route, ChangeRequest body, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Write write = new(route, body, await _node.FindAsync(run, cancellation));
        Answer<WriteAnswer> answer = await _write.SendAsync(run, connection, write, cancellation);
        return run.Judge(answer, answer.Value.Success, $"ok, committed, index {answer.Value.Index}", answer.Value.Message);
    }

    private async Task<int> GetAsync(Invocation run, CancellationToken cancellation)
    {
        string key = Key(run);
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Deadline deadline = new(run.Time, connection.Timeout);
        string? node = await _node.FindAsync(run, cancellation);
        run.Use.WarnIf(!run.Get(_consistency).IsWord("bounded"), "without --consistency bounded", _maxAge);
        run.Use.WarnIf(!run.Get(_consistency).IsWord("session"), "without --consistency session", _minIndex);
        ReadArguments choice = new(run.Get(_consistency) ?? "linearizable", MaxAge(run.Get(_maxAge)), run.Get(_minIndex));
        Answer<ValueAnswer> answer = await connection.ReadAsync(key, choice, node, deadline.Left, cancellation);
        return run.Judge(
            answer, answer.Value.Found, answer.Value.Value is { } value ? ValueArgument.Format(value) : "null", $"there is no key '{key}'");
    }

    private async Task<int> StateAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        IReadOnlyDictionary<string, JsonElement> state =
            await connection.ReadStateAsync(await _node.FindAsync(run, cancellation), cancellation);
        return run.Show(new { stateMachine = state }, () => Print(run.Terminal, state));
    }

    private static void Print(Terminal terminal, IReadOnlyDictionary<string, JsonElement> state)
    {
        if (state.Count == 0)
        {
            terminal.Line("no keys");
        }
        else if (WholeStateBuilder.DocumentsOf(state) is { } documents && documents.EnumerateObject().Any())
        {
            // A table would have to measure megabytes of text.
            foreach (JsonProperty document in documents.EnumerateObject())
            {
                terminal.Verbatim($"{Terminal.Clean(document.Name)} {ValueArgument.Format(document.Value)}");
            }
        }
        else
        {
            terminal.Table(["key", "value"], state, static pair => [pair.Key, ValueArgument.Format(pair.Value)]);
        }
    }

    private static TimeSpan MaxAge(string? text) => text is null
        ? default
        : DurationArgument.TryParse(text, "ms", out TimeSpan age)
            ? age
            : throw CommandException.Usage($"--max-age is '{text}'; it must be a time such as 500ms or 2s");

    private JsonElement Value(Invocation run) => ValueArgument.Parse(run.Get(_value));

    private string Key(Invocation run)
    {
        string key = run.Get(_key);
        return key.Length > 0 ? key : throw CommandException.Usage("the key is empty; it must have at least one character");
    }
}
