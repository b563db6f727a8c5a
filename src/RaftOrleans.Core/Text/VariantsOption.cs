namespace RaftOrleans.Core;

/// <summary>Completes the printed commands that repeat a run of a variant.</summary>
internal static class VariantsOption
{
    /// <returns>Empty for standard Raft; otherwise the option with a space in front.</returns>
    /// <remarks>A variant that a test has registered has no file, so its author must name one.</remarks>
    public static string For(string? variant) => variant is null
        ? ""
        : $" --variants {(KnownVariants.Find(variant)?.File is { } file ? ShellWord.Quoted(file) : "<file>")}";
}
