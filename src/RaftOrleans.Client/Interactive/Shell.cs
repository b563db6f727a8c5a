namespace RaftOrleans.Client;

/// <summary>The interactive mode: the same commands, line by line, with history and completion.</summary>
internal sealed class Shell
{
    private static readonly TimeSpan LookLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstLookLimit = TimeSpan.FromSeconds(3);

    private readonly ConsoleHost _host;
    private readonly LineEditor _editor;
    private readonly SessionKeeper _sessions;
    private readonly Interpreter _interpreter;

    public Shell(ConsoleHost host, ConnectionSettings settings)
    {
        _host = host;
        _sessions = new SessionKeeper(host.Time, new Terminal(host).ErrorLine);
        _interpreter = new Interpreter(host, settings, _sessions);
        _editor = new LineEditor(host, _interpreter.History, Complete);
    }

    private ConnectionSettings Settings => _interpreter.Settings;

    private CommandScope Scope => _interpreter.Scope;

    /// <summary>Reads and runs lines until the user leaves.</summary>
    /// <returns><see cref="ExitCode.Done"/>.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        Scope.Terminal.Line(
            $"raft at {Settings.Server.GetLeftPart(UriPartial.Authority)}. Tab completes, help lists the commands, exit quits.");
        await LookAsync(complain: true, cancellation);
        _host.OnInterrupt(null);
        while (!cancellation.IsCancellationRequested && _editor.ReadLine($"raft {Settings.Group}> ") is { } line)
        {
            if (string.IsNullOrWhiteSpace(line))
            {
                continue;
            }

            await RunAsync(line, cancellation);
            if (_interpreter.HasExited)
            {
                break;
            }

            await LookAsync(complain: false, cancellation);
        }

        await _sessions.CloseAsync();
        return ExitCode.Done;
    }

    private async Task RunAsync(string line, CancellationToken cancellation)
    {
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _host.OnInterrupt(interrupt);
        try
        {
            await _interpreter.RunAsync(line, LineTokenizer.Split, interrupt.Token);
        }
        finally
        {
            _host.OnInterrupt(null);
        }
    }

    private Completion Complete(string line, int cursor) =>
        new CommandCompleter(_interpreter.Commands.Root, Interpreter.BuiltIns).Complete(line, cursor);

    /// <summary>Keeps the names of the nodes for the completion. Only the first look may take longer than a user notices.</summary>
    private async Task LookAsync(bool complain, CancellationToken cancellation)
    {
        TimeSpan limit = complain ? FirstLookLimit : LookLimit;
        using var end = new CancellationTokenSource(limit, _host.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(end.Token, cancellation);
        try
        {
            await using RaftConnection connection = await RaftConnection.OpenAsync(Settings, _host.Time, both.Token);
            Scope.KnownNodes = [.. (await connection.GetStatusAsync(both.Token)).Nodes.Select(node => node.NodeId)];
        }
        catch (OperationCanceledException)
        {
            if (complain && !cancellation.IsCancellationRequested)
            {
                RequestException late = Refusals.TimedOut(Settings.Target, limit, changes: false);
                Scope.Complain(ExitCode.Unavailable, late.Message, "the next command tries again with its own timeout");
            }
        }
        catch (CommandException failure) when (complain)
        {
            Scope.Complain(ExitCode.Unavailable, failure.Message, failure.Advice);
        }
        catch (CommandException)
        {
            // The next command says what is wrong.
        }
    }
}
