using System.Globalization;

namespace RaftOrleans.Core;

/// <summary>The words of the counter.</summary>
internal static class CounterDefinition
{
    public static StateMachineDefinition Instance { get; } = new()
    {
        Name = StateMachineRegistry.Counter,
        Summary = "A counter that clients can add to.",
        Create = static () => new CounterMachine(),
        Operations =
        [
            StateMachineOperation.Command("add <n>", "Adds a whole number, which may be negative", static words => CounterMachine.Add(Number(words[0]))),
            StateMachineOperation.Query("read", "The number", static _ => CounterMachine.Read()),
        ],
        StateQuery = "read",
    };

    private static long Number(string word) =>
        long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new FormatException($"n is '{word}'; it must be a 64-bit integer");
}
