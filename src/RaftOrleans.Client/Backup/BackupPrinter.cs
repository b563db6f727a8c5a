namespace RaftOrleans.Client;

/// <summary>Prints what a backup holds.</summary>
internal static class BackupPrinter
{
    public static string TimeOf(BackupInfo backup) => $"{backup.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC";

    public static string Size(BackupInfo backup) => $"{Plural.Of(backup.Groups.Count, "group")} with {backup.Groups.Sum(static group => group.Bytes):N0} bytes";

    public static string Caveat(IReadOnlyList<string> losses) => losses.Count == 0 ? "" : ", with losses that raft backup inspect lists";

    public static object Document(string path, BackupInfo backup) => new
    {
        File = path,
        backup.Id,
        backup.Cluster,
        backup.Time,
        backup.IsRecovered,
        MaxPauseMs = backup.MaxPause.TotalMilliseconds,
        backup.Groups,
        backup.Losses,
    };

    public static void Print(Terminal terminal, string path, BackupInfo backup)
    {
        terminal.Line(Terminal.Clean($"{path}: intact, {Size(backup)}"));
        terminal.Line(backup.IsRecovered
            ? $"recovered at {TimeOf(backup)} from surviving files; its groups may end at different moments"
            : $"saved at {TimeOf(backup)} from cluster {backup.Cluster:N}");
        foreach (string loss in backup.Losses)
        {
            terminal.Line(Terminal.Clean($"loss: {loss}"));
        }

        terminal.Table(
            ["group", "state machine", Column.Right("last entry"), Column.Right("bytes")],
            backup.Groups,
            static group => [group.Name, group.StateMachine ?? "unknown", $"{group.Index}", $"{group.Bytes:N0}"]);
    }
}
