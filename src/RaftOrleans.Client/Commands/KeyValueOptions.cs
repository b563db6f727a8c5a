using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The node that is asked in place of the leader: <c>--node</c>.</summary>
internal sealed class NodeOption
{
    private readonly Option<string?> _node = new("--node")
    {
        Description = "Ask this node instead of the leader: n1, or leader, follower, random",
        HelpName = "node",
    };

    public Command AddTo(Command command, CommandScope scope)
    {
        if (_node.CompletionSources.Count == 0)
        {
            _node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        }

        command.Add(_node);
        return command;
    }

    /// <summary>The node that is meant, or null where none is named.</summary>
    /// <exception cref="CommandException">It is no node's name.</exception>
    public async Task<string?> FindAsync(Invocation run, CancellationToken cancellation) =>
        run.Get(_node) is { } node ? await NodeArgument.FindAsync(run, NodeArgument.Parse(node), cancellation) : null;
}

/// <summary>How a write is sent: with an id, in a session, or just once.</summary>
internal sealed class WriteOptions
{
    private static readonly TimeSpan LeastLifetime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MostLifetime = TimeSpan.FromDays(1);

    private readonly Option<bool> _none = new("--no-session")
    {
        Description = "Send it once, without a session or an id: it is not retried after a lost answer",
    };

    private readonly Option<long?> _session = new("--session")
    {
        Description = "The session it belongs to, from: session open [default: none, or the interactive console's]",
        HelpName = "n",
    };

    private readonly Option<long?> _sequence = new("--sequence")
    {
        Description = "With --session: its sequence number (1, 2, 3, ...); reuse a number to retry that write",
        HelpName = "n",
    };

    private readonly Option<long?> _outstanding = new("--first-outstanding")
    {
        Description = "With --session: the lowest number that still awaits an answer [default: 1]",
        HelpName = "n",
    };

    private readonly Option<string?> _id = new("--id")
    {
        Description = "Retry a write whose outcome is unknown, with the id from its message [default: a new id]",
        HelpName = "id",
    };

    public Command AddTo(Command command)
    {
        foreach (Option option in (Option[])[_none, _session, _sequence, _outstanding, _id])
        {
            command.Add(option);
        }

        return command;
    }

    /// <summary>Gives a write its place in the session of the options, or leaves it as it is where they name none.</summary>
    /// <exception cref="CommandException">They do not go together.</exception>
    public ChangeRequest Place(Invocation run, ChangeRequest write)
    {
        (long? session, long? sequence, long? outstanding) = (run.Get(_session), run.Get(_sequence), run.Get(_outstanding) ?? 1);
        if (run.Get(_id) is { } id)
        {
            write = session is not null || run.Get(_none)
                ? throw CommandException.Usage("--id cannot be combined with --session or --no-session")
                : CommandId.TryParse(id, out _) ? write with { Id = id }
                : throw CommandException.Usage(
                    $"--id is '{id}'; it must be the id from the message of a write, such as 1767225600000000-4711");
        }

        if (session is null)
        {
            string? lonely = sequence is not null ? "--sequence" : run.IsGiven(_outstanding) ? "--first-outstanding" : null;
            return lonely is null
                ? write
                : throw CommandException.Usage($"{lonely} requires --session", "open a session with `raft session open`");
        }

        return run.Get(_none) ? throw CommandException.Usage("--session and --no-session contradict each other")
            : sequence is null
                ? throw CommandException.Usage("--session requires --sequence: the write's number in the session, 1, 2, 3, ...")
            : session < 1 || outstanding < 1 || sequence < outstanding
            ? throw CommandException.Usage(
                $"--session is {session}, --sequence {sequence}, --first-outstanding {outstanding}"
                + "; each must be 1 or more, and --sequence must not be less than --first-outstanding")
            : write with { Session = session, Sequence = sequence, FirstOutstanding = outstanding };
    }

    /// <summary>Sends a write that has its place.</summary>
    public async Task<Answer<WriteAnswer>> SendAsync(Invocation run, RaftConnection connection, Write write, CancellationToken cancellation)
    {
        // A user who names a node wants to see what this node does with the write, once.
        if (write.Body.Session is not null || run.Get(_none) || write.Node is not null)
        {
            return await connection.WriteAsync(write, connection.Timeout, cancellation);
        }

        Deadline deadline = new(run.Time, connection.Timeout);
        if (write.Body.Id is not null)
        {
            return await SendWithIdAsync(run, connection, write, deadline, cancellation);
        }

        if (run.Sessions?.For(run.Settings) is { } kept)
        {
            return await kept.WriteAsync(connection, write, deadline, cancellation);
        }

        try
        {
            CommandId id = new((run.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond, Random.Shared.NextInt64(1, long.MaxValue));
            return await SendWithIdAsync(run, connection, write with { Body = write.Body with { Id = id.ToString() } }, deadline, cancellation);
        }
        catch (RequestException failure) when (failure.Reason is RequestFailure.SessionExpired or RequestFailure.Unsupported)
        {
            // It was not applied: this clock is behind those of other clients, or the nodes of this world remember no ids.
            return await SendInSessionAsync(run, connection, write, deadline, cancellation);
        }
    }

    private static Task<Answer<WriteAnswer>> SendWithIdAsync(
        Invocation run, RaftConnection connection, Write write, Deadline deadline, CancellationToken cancellation) =>
        RepeatedWrite.SendAsync(
            connection,
            write,
            deadline,
            run.Time,
            $"send it again with --id {write.Body.Id} to have it applied exactly once",
            cancellation);

    private static async Task<Answer<WriteAnswer>> SendInSessionAsync(
        Invocation run, RaftConnection connection, Write write, Deadline deadline, CancellationToken cancellation)
    {
        // Long enough that the user can send the write again by hand when the last attempt has failed.
        TimeSpan lifetime = connection.Timeout + LeastLifetime;
        WriteSession session = new(lifetime < MostLifetime ? lifetime : MostLifetime, run.Time, run.Terminal.ErrorLine);
        bool isUnknown = false;
        try
        {
            return await session.WriteAsync(connection, write, deadline, cancellation);
        }
        catch (RequestException failure) when (failure.Reason == RequestFailure.Unknown)
        {
            isUnknown = true;
            throw;
        }
        finally
        {
            if (!isUnknown)
            {
                await session.CloseAsync(connection, cancellation);
            }
        }
    }
}
