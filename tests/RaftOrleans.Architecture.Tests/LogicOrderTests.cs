namespace RaftOrleans.Architecture.Tests;

/// <summary>In Core and in Library, each folder uses only the folders before it, apart from the listed types.</summary>
[Tier(Tier.Gate)]
public class LogicOrderTests
{
    private static readonly string[] CoreOrder =
    [
        "Text", "Threading", "Events", "Groups", "Telemetry", "Client", "Links", "StateMachines", "Hosting", "Lifecycle",
        "Laboratory Faults Bugs Exact",
    ];

    private static readonly string[] LibraryOrder =
        ["Values", "Identity", "Versions", "Cluster", "Quotas", "Typed", "Locks", "Backup", "Control", "Leases", "Founders"];

    /// <summary>The types that an earlier folder uses, with the reason. These lists may only shrink.</summary>
    private static readonly (string Use, string Reason)[] CoreExceptions =
    [
        ("Events uses Faults: ClockFaults", "a group's feed also reports faults"),
        ("Events uses Laboratory: ActionJournal", "a group's feed also records faults"),
        ("Groups uses Bugs: BrokenRule", "the specification of a group may name a planted bug"),
        (
            "Groups uses Client: ClientOptions, GroupClient, IClientGroup, OutcomeUnknownException, RaftException",
            "a group's session is a client"),
        (
            "Groups uses Faults: ClockFaults, DiskFaults, LinkFaults, LinkStatus, NetworkStatus",
            "the public status and specification of a group have fields for faults"),
        ("Groups uses Laboratory: ILab, ILabGroup", "a forced leader and a replacement wait in the laboratory's time"),
        ("Hosting uses Bugs: HostDuties", "a planted bug acts inside the host"),
        ("Hosting uses Faults: LocalClock", "a wrong clock acts inside the host"),
        ("StateMachines uses Laboratory: ILab, ILabGroup", "released methods take the laboratory's interfaces"),
        ("Text uses Groups: LabException, LabFailure", "the errors of options are thrown as one exception"),
    ];

    private static readonly (string Use, string Reason)[] LibraryExceptions =
    [
        ("Backup uses Control: FormerMember", "a restore keeps the earlier members for its undo"),
        ("Cluster uses Control: LateWriteCheck, RepairResult, Replacement, Urgency", "the keeper calls the controls"),
        ("Quotas uses Typed: HandlerAnswer, MessageBytes, MessageForm, MessageJson", "a quota is a typed command"),
        ("Values uses Typed: MessageJson, MessageNames, RemovedPropertiesAttribute", "values share names with messages"),
        (
            "Versions uses Cluster: ClusterView, MemberView, SiloReport, SiloTraits, SurveyedGroup",
            "the version rises after a survey, whose reports have versions"),
    ];

    [Fact]
    public void Core_has_no_other_reference_to_a_later_folder() => Check("RaftOrleans.Core", CoreOrder, CoreExceptions);

    [Fact]
    public void Library_has_no_other_reference_to_a_later_folder() => Check("RaftOrleans.Library", LibraryOrder, LibraryExceptions);

    private static void Check(string project, string[] order, (string Use, string Reason)[] exceptions)
    {
        FolderGraph graph = new(project);
        string[] found =
        [
            .. graph.UpwardReferences(order)
                .GroupBy(one => $"{one.Lower} uses {one.Upper}", one => one.Used)
                .Select(pair => $"{pair.Key}: {string.Join(", ", pair.Distinct().Order(StringComparer.Ordinal))}"),
        ];

        Assert.Equal(FolderGraph.FoldersOf(order), graph.AllFolders);
        Assert.True(found.Order().SequenceEqual(exceptions.Select(static one => one.Use).Order()), string.Join('\n', found.Order()));
    }
}
