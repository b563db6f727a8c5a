namespace RaftOrleans.Client;

/// <summary>The process around the program. Tests replace it to run the whole program.</summary>
internal sealed class ConsoleHost
{
    /// <summary>Width of tables that go into a pipe or a file: wide enough that nothing wraps.</summary>
    public const int UnlimitedWidth = 10_000;

    private const int UsualWidth = 80;

    /// <summary>Standard output: data and nothing else.</summary>
    public required TextWriter Out { get; init; }

    /// <summary>Standard input, for what asks and reads answers line by line.</summary>
    public TextReader In { get; init; } = TextReader.Null;

    /// <summary>Standard error: what went wrong and what to do.</summary>
    public required TextWriter Error { get; init; }

    public Func<string, string?> Variable { get; init; } = static _ => null;

    public bool OutputIsTerminal { get; init; }

    internal bool ErrorIsTerminal { get; init; }

    /// <summary>Cancelled when <see cref="Out"/> has no reader any more.</summary>
    internal CancellationToken OutputClosed { get; init; }

    /// <summary>The keyboard, or null where standard input is no terminal: the interactive mode needs one.</summary>
    public IKeyReader? Keyboard { get; init; }

    public Func<int> Width { get; init; } = static () => UsualWidth;

    /// <summary>The width to fill. A terminal without a size, as in some containers and build servers, reports 0.</summary>
    internal int Columns => Width() is > 0 and int width ? width : UsualWidth;

    /// <summary>The clock that waits and measurements use.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Sets what Ctrl+C cancels: in the interactive mode one command, not the program.
    /// Gets the source before a command runs and null after it.
    /// </summary>
    public Action<CancellationTokenSource?> OnInterrupt { get; init; } = static _ => { };

    /// <summary>The host for the commands of a script, which must not take its next lines for answers.</summary>
    internal ConsoleHost WithoutInput() => new()
    {
        Out = Out,
        Error = Error,
        OutputClosed = OutputClosed,
        Variable = Variable,
        OutputIsTerminal = OutputIsTerminal,
        ErrorIsTerminal = ErrorIsTerminal,
        Width = Width,
        Time = Time,
    };
}

internal interface IKeyReader
{
    /// <summary>Waits for the next key and shows nothing. Ctrl+C comes as a key.</summary>
    /// <returns>The key, or null when there will be no more.</returns>
    ConsoleKeyInfo? ReadKey();
}

internal sealed class TerminalKeyboard : IKeyReader
{
    public ConsoleKeyInfo? ReadKey()
    {
        // Ctrl+C clears the line while one is edited, and interrupts while a command runs.
        Console.TreatControlCAsInput = true;
        try
        {
            return Console.ReadKey(intercept: true);
        }
        catch (InvalidOperationException)
        {
            // The terminal is gone.
            return null;
        }
        finally
        {
            Console.TreatControlCAsInput = false;
        }
    }
}
