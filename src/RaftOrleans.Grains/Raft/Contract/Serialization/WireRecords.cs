using System.Collections.Frozen;

namespace RaftOrleans.Grains;

/// <summary>The records that <see cref="LabTypeCodec"/> carries.</summary>
/// <remarks>The codec sends a record's short name, so that must not change. Orleans adds its <see cref="WireNames">full name</see> to a reply.</remarks>
internal static class WireRecords
{
    private static readonly FrozenDictionary<string, Type> ByName = new[]
    {
        // The grains of an application may pass the public records too.
        typeof(ClockFaults), typeof(ClockStatus), typeof(CloseSessionRequest), typeof(ClusterReport), typeof(ClusterSilo),
        typeof(DiskFaults), typeof(GroupOption), typeof(GroupPage), typeof(GroupSpecification), typeof(GroupStatus),
        typeof(KeepSessionAliveRequest), typeof(KeyValueAnswer), typeof(KeyValueRead), typeof(LabCapabilities), typeof(LabEvent),
        typeof(LabSilo), typeof(LeaderCount), typeof(LinkFaults), typeof(LinkStatus), typeof(LogLine), typeof(MembershipRequest),
        typeof(NamedCommandRequest), typeof(NetworkStatus), typeof(NodeLog), typeof(NodeRepair), typeof(NodeSelector), typeof(NodeStatus),
        typeof(OpenSessionRequest), typeof(PeerStatus), typeof(PendingStep), typeof(RaftOptions), typeof(ReceivedMessage),
        typeof(SessionCommandRequest), typeof(StateMachineDefinition), typeof(StateMachineDescription), typeof(StateMachineOperation),
        typeof(StateMachineResult), typeof(StateMachineUsage), typeof(StatePage), typeof(TransferRequest), typeof(TroubledGroup),
        typeof(VersionRange),

        // The internal records in the calls and states of this library's grains.
        typeof(BackupSite), typeof(CutGroup), typeof(CutRequest), typeof(CutResult), typeof(EarlierCopy), typeof(EarlierData),
        typeof(FollowerReport), typeof(GroupAction), typeof(GroupStanding), typeof(Interruption), typeof(JournalContent),
        typeof(KeeperReport), typeof(MemberHome), typeof(NodeReport), typeof(Refill), typeof(RestoreFloor), typeof(RestoreMark),
        typeof(RestoreOrder), typeof(RestoreProgress), typeof(Roster), typeof(RunObservation), typeof(SiloReport), typeof(SiloRoom),
        typeof(SiloTraits), typeof(StateLimit), typeof(StateOrder), typeof(StateWeight), typeof(StorageSpread),
        typeof(FaultOrder), typeof(HoldOrder), typeof(HoldState), typeof(NodeNote), typeof(WatchedEvent),
    }.ToFrozenDictionary(static type => type.Name, StringComparer.Ordinal);

    public static IEnumerable<Type> All => ByName.Values;

    public static bool Has(Type type) => ByName.GetValueOrDefault(type.Name) == type;

    /// <exception cref="NotSupportedException">The list has no such record.</exception>
    public static Type Find(string name) =>
        ByName.GetValueOrDefault(name) ?? throw new NotSupportedException($"'{name}' is not a record of the lab's contract");
}
