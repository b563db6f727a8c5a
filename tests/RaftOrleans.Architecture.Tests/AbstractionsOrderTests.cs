namespace RaftOrleans.Architecture.Tests;

/// <summary>Abstractions has three wings. Each folder uses only the folders before it, apart from the listed types.</summary>
[Tier(Tier.Gate)]
public class AbstractionsOrderTests
{
    private const string Released = "released methods take the laboratory's interfaces";
    private const string SameName = "no real use: the graph does not tell IRaftGroup from the generic interface of that name";

    private static readonly string[] Order =
    [
        .. In("Core", "Text", "Threading", "Events", "Groups", "Telemetry", "Client", "Links", "StateMachines", "Hosting", "Lifecycle"),
        .. In("Library", "Values", "Identity", "Versions", "Cluster", "Quotas", "Typed", "Locks", "Backup", "Control", "Leases"),
        "Library/Founders",
        "Laboratory",
    ];

    /// <summary>The types that an earlier folder uses, with the reason. This list may only shrink.</summary>
    private static readonly (string Use, string Reason)[] Exceptions =
    [
        ("Core/Client uses Library/Quotas: QuotaAnnouncement", "a client of documents sends its quota before its first write"),
        ("Core/Client uses Library/Typed: IRaftGroup", SameName),
        ("Core/Events uses Laboratory: ActionJournal, ClockFaults", "a group's feed also reports and records faults"),
        (
            "Core/Groups uses Core/Client: ClientOptions, GroupClient, IClientGroup, OutcomeUnknownException, RaftException",
            "a group's session is a client"),
        (
            "Core/Groups uses Laboratory: BrokenRule, ClockFaults, DiskFaults, ILab, ILabGroup, LinkFaults, LinkStatus, NetworkStatus",
            "the public status and specification of a group have fields for faults and planted bugs"),
        ("Core/Groups uses Library/Typed: ICommand, IQuery, IRaftGroup", "the public interface of all groups opens typed ones"),
        ("Core/Hosting uses Laboratory: HostDuties, LocalClock", "a planted bug and a wrong clock act inside the host"),
        ("Core/Lifecycle uses Library/Backup: RestoreMark", "a node starts from a restore that its group's record names"),
        ("Core/Lifecycle uses Library/Control: GroupControl", "a node asks for its replacement at the control's interval"),
        ("Core/StateMachines uses Laboratory: ILab, ILabGroup", Released),
        ("Core/StateMachines uses Library/Typed: IRaftGroup", SameName),
        ("Core/Text uses Core/Groups: LabException, LabFailure", "the errors of options are thrown as one exception"),
        ("Library/Backup uses Library/Control: FormerMember", "a restore keeps the earlier members for its undo"),
        ("Library/Cluster uses Library/Control: LateWriteCheck, RepairResult, Replacement, Urgency", "the keeper calls the controls"),
        ("Library/Quotas uses Library/Typed: HandlerAnswer, MessageBytes, MessageForm, MessageJson", "a quota is a typed command"),
        ("Library/Values uses Library/Typed: MessageJson, MessageNames, RemovedPropertiesAttribute", "values share names with messages"),
        (
            "Library/Versions uses Library/Cluster: ClusterView, MemberView, SiloReport, SiloTraits, SurveyedGroup",
            "the version rises after a survey, whose reports have versions"),
    ];

    private static readonly FolderGraph Abstractions = new("RaftOrleans.Abstractions", "Core", "Library");

    [Fact]
    public void Every_folder_has_its_place() =>
        Assert.Equal(Order.Order(), Abstractions.Folders.SelectMany(folders => folders).Distinct().Order());

    [Fact]
    public void The_compiled_code_has_no_other_reference_to_a_later_folder()
    {
        string[] found =
        [
            .. Abstractions.UpwardReferences(Order)
                .GroupBy(one => $"{one.Lower} uses {one.Upper}", one => one.Used)
                .Select(pair => $"{pair.Key}: {string.Join(", ", pair.Distinct().Order(StringComparer.Ordinal))}"),
        ];

        Assert.True(found.Order().SequenceEqual(Exceptions.Select(static one => one.Use).Order()), string.Join('\n', found.Order()));
    }

    private static IEnumerable<string> In(string wing, params string[] folders) => folders.Select(folder => $"{wing}/{folder}");
}
