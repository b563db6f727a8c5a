using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>The state of all silos and groups. See <see cref="ClusterReport"/> for the fields.</summary>
/// <param name="Health"><c>healthy</c>, <c>degraded</c> or <c>unhealthy</c>.</param>
internal sealed record ClusterAnswer(
    [property: JsonRequired] string Health,
    [property: JsonRequired] string Summary,
    int LossesSurvived,
    bool MayStopSilo,
    bool IsInMaintenance,
    int ActiveVersion,
    string? Upgrade,
    int Groups,
    int GroupsInTrouble,
    int GroupsWithoutLeader,
    IReadOnlyList<string>? WithdrawnGroups,
    int GroupsThatDiffer,
    int NodesDown,
    int NodesBehind,
    [property: JsonRequired] IReadOnlyList<ClusterSiloRow> Silos,
    [property: JsonRequired] IReadOnlyList<TroubledGroup> Troubles,
    [property: JsonRequired] IReadOnlyList<RepairRow> Repairs,
    int RepairsWaiting,
    [property: JsonRequired] IReadOnlyList<string> Warnings)
{
    public static ClusterAnswer From(ClusterReport report) => new(
        Names.Of(report.Health),
        report.Summary,
        report.LossesSurvived,
        report.MayStopSilo,
        report.IsInMaintenance,
        report.ActiveVersion,
        report.Upgrade,
        report.Groups,
        report.GroupsInTrouble,
        report.GroupsWithoutLeader,
        report.WithdrawnGroups,
        report.GroupsThatDiffer,
        report.NodesDown,
        report.NodesBehind,
        [.. report.Silos.Select(ClusterSiloRow.From)],
        report.Troubles,
        [.. report.Repairs.Select(RepairRow.Of)],
        report.RepairsWaiting,
        report.Warnings);
}

/// <summary>One silo. See <see cref="ClusterSilo"/> for the fields.</summary>
/// <param name="State">Whether it runs, and its mark, in words.</param>
/// <param name="Mark"><c>none</c>, <c>holds_none</c>, <c>drained</c> or <c>removed</c>.</param>
internal sealed record ClusterSiloRow(
    string Name, string State, string? Zone, bool IsRunning, double? AwayForMs, string Mark, int Nodes, int Leaders, bool HasSeat, bool MayGo, string? Obstacle)
{
    public VersionRange? Versions { get; init; }

    public string? Engine { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StopWarning { get; init; }

    public static ClusterSiloRow From(ClusterSilo silo) => new(
        silo.Name,
        ClusterWords.StateOf(silo),
        silo.Zone,
        silo.IsRunning,
        silo.AwayFor?.TotalMilliseconds,
        Names.Of(silo.Mark),
        silo.Nodes,
        silo.Leaders,
        silo.HasSeat,
        silo.MayGo,
        silo.Obstacle)
    {
        Versions = silo.Versions,
        Engine = silo.Engine,
        StopWarning = silo.StopWarning,
    };
}

/// <summary>A repair or move in progress. See <see cref="NodeRepair"/> for the fields.</summary>
/// <param name="Reason">A <see cref="RepairReason"/>, such as <c>disk_lost</c>.</param>
/// <param name="Why">The reason in words.</param>
internal sealed record RepairRow(string Group, string Node, string From, string To, string Reason, string Why)
{
    public static RepairRow Of(NodeRepair repair) =>
        new(repair.Group, repair.Node.ToString(), repair.From, repair.To, Names.Of(repair.Reason), ClusterWords.Explain(repair.Reason));
}

/// <param name="Silo">The name of a silo.</param>
internal sealed record SiloRequest(string Silo);

/// <param name="On">Whether automatic repairs and moves are suspended.</param>
internal sealed record MaintenanceRequest(bool On);

/// <summary>How an Orleans client reaches the silo of this host.</summary>
/// <param name="Gateway">The address and port of its gateway.</param>
/// <param name="ClusterId">The Orleans cluster.</param>
/// <param name="ServiceId">The Orleans service.</param>
/// <param name="Silo">The silo's address with its generation, by which a client can check that it has reached this cluster.</param>
internal sealed record GatewayAnswer(string Gateway, string ClusterId, string ServiceId, string Silo);
