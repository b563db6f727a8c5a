namespace RaftOrleans.Lab;

/// <summary>Completes the printed commands that repeat a run, where the file of the run's variant is not known.</summary>
internal static class VariantsOption
{
    /// <returns>Empty for standard Raft; otherwise the option with a space in front.</returns>
    public static string For(string? variant) => variant is null ? "" : " --variants <file>";
}
