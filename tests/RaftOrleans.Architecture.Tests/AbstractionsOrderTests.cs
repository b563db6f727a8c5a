namespace RaftOrleans.Architecture.Tests;

/// <summary>Each top folder of Abstractions uses only the folders before it, apart from some known cycles.</summary>
[Tier(Tier.Gate)]
public class AbstractionsOrderTests
{
    private static readonly string[] Order =
    [
        "Text", "Threading", "Values", "Events", "Groups", "Telemetry", "Client", "Compatibility", "Links", "StateMachines", "Identity",
        "Versions", "Cluster", "Quotas", "Typed", "Locks", "Backup",
        "Laboratory", "Hosting", "Control", "Lifecycle", "Leases", "Founders",
    ];

    /// <summary>The types that an earlier folder uses. This list may only shrink.</summary>
    private static readonly string[] Exceptions =
    [
        "Backup uses Control: FormerMember",
        "Client uses Quotas: QuotaAnnouncement",
        "Client uses Typed: IRaftGroup",
        "Cluster uses Control: LateWriteCheck, RepairResult, Replacement, Urgency",
        "Events uses Laboratory: ActionJournal, ClockFaults, DiskFaults",
        "Groups uses Backup: ByteProgress",
        "Groups uses Client: ClientOptions, GroupClient, IClientGroup, RaftException",
        "Groups uses Compatibility: ForeignSession, ILab, ILabGroup, LabGroupMock, LabGroupRequests, LabGroupSessions",
        "Groups uses Laboratory: BrokenRule, ClockFaults, DiskFaults, ILab, ILabGroup, LinkFaults, LinkStatus, NetworkStatus",
        "Groups uses Typed: ICommand, IQuery, IRaftGroup",
        "Quotas uses Typed: HandlerAnswer, MessageBytes, MessageForm, MessageJson",
        "StateMachines uses Laboratory: ILab, ILabGroup",
        "StateMachines uses Typed: IRaftGroup",
        "Text uses Cluster: ClusterSilo, RepairReason, SiloMark",
        "Text uses Groups: LabException, LabFailure",
        "Values uses Typed: MessageJson, MessageNames, RemovedPropertiesAttribute",
        "Versions uses Cluster: ClusterView, MemberView, SiloReport, SiloTraits, SurveyedGroup",
    ];

    private static readonly FolderGraph Abstractions = new("RaftOrleans.Abstractions");

    [Fact]
    public void Every_folder_has_its_place() =>
        Assert.Equal(Order.Order(), Abstractions.Folders.SelectMany(folders => folders).Distinct().Order());

    [Fact]
    public void The_compiled_code_has_no_other_reference_to_a_later_folder()
    {
        // Compatibility holds parts of types from all other folders.
        string[] found =
        [
            .. Abstractions.UpwardReferences(Order).Where(one => one.Lower != "Compatibility")
                .GroupBy(one => $"{one.Lower} uses {one.Upper}", one => one.Used)
                .Select(pair => $"{pair.Key}: {string.Join(", ", pair.Distinct().Order(StringComparer.Ordinal))}"),
        ];

        Assert.True(found.Order().SequenceEqual(Exceptions.Order()), string.Join('\n', found.Order()));
    }
}
