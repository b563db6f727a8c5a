namespace RaftOrleans.Library;

/// <summary>The parts of a <see cref="ClusterReport"/> in words. The console and the dashboard package print the same ones.</summary>
internal static class ClusterWords
{
    public static string StateOf(ClusterSilo silo)
    {
        string?[] parts =
        [
            silo switch
            {
                { IsRunning: true } => "running",
                { MayGo: true } => "stopped",
                { AwayFor: { } time } => $"away for {Roughly(time)}",
                _ => "away",
            },
            silo.Mark switch
            {
                SiloMark.HoldsNone => "takes no nodes",
                SiloMark.Drained => silo.MayGo ? "drained" : "draining",
                SiloMark.Removed => silo.MayGo ? "removed" : "being removed",
                _ => null,
            },
            silo is { IsRunning: true, MayGo: true } ? "may be stopped" : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    public static string Explain(RepairReason reason) => reason switch
    {
        RepairReason.DiskLost => "its disk is empty or damaged",
        RepairReason.Forgot => "it has forgotten entries",
        RepairReason.SiloAway => "its silo has stayed away",
        RepairReason.Drain => "its silo takes no nodes",
        RepairReason.SharedSilo => "it shares its silo with another node",
        RepairReason.SharedZone => "it shares its zone with another node",
        _ => "another silo has fewer nodes",
    };

    private static string Roughly(TimeSpan time) =>
        time.TotalMinutes < 2 ? $"{(long)time.TotalSeconds} s" : time.TotalHours < 2 ? $"{(long)time.TotalMinutes} min" : $"{(long)time.TotalHours} h";
}
