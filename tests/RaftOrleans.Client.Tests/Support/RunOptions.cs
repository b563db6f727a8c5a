namespace RaftOrleans.Client.Tests;

/// <summary>The process around a run of the program.</summary>
internal sealed record RunOptions(string? Url)
{
    public IReadOnlyDictionary<string, string>? Variables { get; init; }

    public bool IsTerminal { get; init; }

    public bool ErrorIsTerminal { get; init; }

    public int Width { get; init; } = 80;

    public IKeyReader? Keyboard { get; init; }

    /// <summary>Standard input.</summary>
    public string Input { get; init; } = "";

    /// <summary>Standard input, in place of <see cref="Input"/>.</summary>
    public TextReader? Reader { get; init; }

    public Action<CancellationTokenSource?> OnInterrupt { get; init; } = static _ => { };

    public IReadOnlyList<ICommandGroup>? Groups { get; init; }

    public CancellationToken Cancellation { get; init; }

    /// <summary>The clock of measurements; waits take real time.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
