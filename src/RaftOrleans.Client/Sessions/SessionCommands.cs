using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Client sessions by hand: <c>session open</c>, <c>keep</c>, <c>close</c>.</summary>
internal sealed class SessionCommands : ICommandGroup
{
    private readonly Argument<long> _session = new("session") { Description = "The number that open has printed" };
    private readonly Option<string?> _lifetime = new("--lifetime")
    {
        Description = "How long it may be idle before it expires, by the log's timestamps: 1ms to 24h [default: 1m]",
        HelpName = "time",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        var session = new Command("session", "Client sessions: a write that is sent again in one is applied once")
        {
            scope.Handle(new Command("open", "Open a session; use it with: set k v --session <n> --sequence 1") { _lifetime }, OpenAsync),
            scope.Handle(new Command("keep", "Keep a session alive") { _session }, KeepAsync),
            scope.Handle(new Command("close", "Close a session") { _session }, CloseAsync),
        };
        yield return session;
    }

    private async Task<int> OpenAsync(Invocation run, CancellationToken cancellation)
    {
        TimeSpan lifetime = run.Duration(
            _lifetime, "s", "from 1ms to 24h, for example 30s or 5m", static time => new SessionOptions(time).IsValid)
            ?? SessionOptions.Default.Timeout;
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<SessionAnswer> answer = await connection.OpenSessionAsync(lifetime, connection.Timeout, cancellation);
        return run.Done(
            $"session {answer.Value.Session} is open; it expires after {DurationArgument.Format(lifetime)} of inactivity", answer);
    }

    private async Task<int> KeepAsync(Invocation run, CancellationToken cancellation)
    {
        long session = Session(run);
        RaftConnection connection = await run.ConnectAsync(cancellation);
        PatienceRequest request = new(RaftConnection.ServerTimeout(connection.Timeout));
        Answer<SessionAnswer> answer =
            await connection.PostAsync<SessionAnswer>($"sessions/{session}/keep-alive", request, cancellation);
        return run.Done($"session {session} is kept alive", answer);
    }

    private async Task<int> CloseAsync(Invocation run, CancellationToken cancellation)
    {
        long session = Session(run);
        RaftConnection connection = await run.ConnectAsync(cancellation);
        await connection.DeleteAsync($"sessions/{session}", cancellation);
        return run.Done($"session {session} is closed", new { action = "close", session });
    }

    private long Session(Invocation run)
    {
        long session = run.Get(_session);
        return session >= 1 ? session : throw CommandException.Usage($"session is {session}; it must be 1 or more");
    }
}
