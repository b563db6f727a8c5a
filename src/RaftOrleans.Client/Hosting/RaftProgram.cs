namespace RaftOrleans.Client;

/// <summary>The program <c>raft</c>, without the process around it.</summary>
internal static class RaftProgram
{
    private const char Replacement = '\uFFFD';

    /// <summary>Runs the program.</summary>
    /// <param name="arguments">The command line without the program's name.</param>
    /// <param name="host">The process around the program.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments, ConsoleHost host, CancellationToken cancellation = default) =>
        RunAsync(arguments, host, CommandGroups.For(arguments), cancellation);

    internal static async Task<int> RunAsync(
        IReadOnlyList<string> arguments, ConsoleHost host, IReadOnlyList<ICommandGroup> groups, CancellationToken cancellation)
    {
        var scope = new CommandScope(host, defaults: null);
        int broken = arguments.ToList().FindIndex(static argument => argument.Contains(Replacement, StringComparison.Ordinal));
        if (broken >= 0)
        {
            // The runtime has replaced bytes that are not UTF-8 by this character, which the command would store.
            return scope.Complain(ExitCode.Usage, $"argument {broken + 1} is not valid UTF-8", "set the terminal and the shell to UTF-8");
        }

        var line = new CommandLine(scope, groups);
        line.Root.SetAction(
            (parsed, token) => scope.RunAsync(parsed, (invocation, inner) => WithoutCommandAsync(line, invocation, inner), token));
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        host.OnInterrupt(interrupt);
        try
        {
            return await line.RunAsync(line.Parse(arguments), interrupt.Token);
        }
        finally
        {
            host.OnInterrupt(null);
        }
    }

    private static async Task<int> WithoutCommandAsync(CommandLine line, Invocation invocation, CancellationToken cancellation)
    {
        if (invocation.Host is { Keyboard: not null, OutputIsTerminal: true })
        {
            return await new Shell(invocation.Host, invocation.HandOverSettings()).RunAsync(cancellation);
        }

        if (invocation.Host.Keyboard is null && await Script.RunAsync(invocation, cancellation) is { } exitCode)
        {
            return exitCode;
        }

        await line.RunAsync(line.Parse(["--help"]), cancellation);
        return ExitCode.Usage;
    }
}
