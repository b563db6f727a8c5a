using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>The requests to a host about one group. Programs implement it, usually over <see cref="RaftRestClient"/>.</summary>
[Obsolete(Replaced.Client)]
public interface IRaftConnection : IAsyncDisposable
{
    string Target { get; }

    string Group { get; }

    TimeSpan Timeout { get; }

    Task<GroupView> GetStatusAsync(CancellationToken cancellation);

    Task<NodeDetail> GetNodeAsync(string node, CancellationToken cancellation);

    Task<WriteView> WriteAsync(WriteRequest request, CancellationToken cancellation);

    Task<SessionView> OpenSessionAsync(TimeSpan lifetime, TimeSpan? within, CancellationToken cancellation);

    Task<SessionView> KeepSessionAliveAsync(long session, CancellationToken cancellation);

    Task CloseSessionAsync(long session, CancellationToken cancellation);

    Task<OptionsView> GetOptionsAsync(CancellationToken cancellation);

    Task<OptionsView> ChangeOptionsAsync(IReadOnlyList<KeyValuePair<string, string>> changes, CancellationToken cancellation);

    Task<ReadView> ReadAsync(string key, ReadChoice choice, string? node, TimeSpan? within, CancellationToken cancellation);

    Task<IReadOnlyDictionary<string, JsonElement>> ReadStateAsync(string? node, CancellationToken cancellation);

    Task<CallView> CallAsync(CallRequest request, CancellationToken cancellation);

    Task<CallView> AskAsync(IReadOnlyList<string> words, ReadChoice choice, string? node, CancellationToken cancellation);

    Task<IReadOnlyList<StateMachineDescription>> GetStateMachinesAsync(CancellationToken cancellation);

    Task<LogsView> ReadLogsAsync(string? node, long from, int count, CancellationToken cancellation);

    IAsyncEnumerable<EventView> EventsAsync(long after, bool follow, CancellationToken cancellation);

    Task<ControlView> ControlAsync(ProcessAction action, string node, CancellationToken cancellation);

    Task<MembersView> GetMembersAsync(CancellationToken cancellation);

    Task<ControlView> ChangeMembersAsync(MembersChange change, CancellationToken cancellation);

    Task<ControlView> AddNodeAsync(CancellationToken cancellation);

    Task<ControlView> ReplaceAsync(string node, CancellationToken cancellation);

    Task<ControlView> TransferAsync(string node, CancellationToken cancellation);

    Task<ControlView> ForceAsync(string node, string role, CancellationToken cancellation);

    Task<ControlView> PartitionAsync(IReadOnlyList<IReadOnlyList<string>> sides, CancellationToken cancellation);

    Task<ControlView> PartitionAsync(string shape, string? around, CancellationToken cancellation);

    Task<ControlView> ClogAsync(string from, string to, bool oneWay, bool isRelease, CancellationToken cancellation);

    Task<ControlView> ClogSomeAsync(int? count, bool isRelease, CancellationToken cancellation);

    Task<ControlView> SlowAsync(string node, TimeSpan step, CancellationToken cancellation);

    Task<ControlView> IsolateAsync(string node, CancellationToken cancellation);

    Task<ControlView> CutAsync(string from, string to, bool oneWay, CancellationToken cancellation);

    Task<ControlView> MendAsync(string from, string to, bool oneWay, CancellationToken cancellation);

    Task<ControlView> SetLinkAsync(string from, string to, LinkFaults faults, bool oneWay, CancellationToken cancellation);

    Task<ControlView> SetDiskAsync(string node, DiskFaults faults, CancellationToken cancellation);

    Task<ControlView> SetClockAsync(string node, ClockFaults faults, CancellationToken cancellation);

    Task<ControlView> HealAsync(CancellationToken cancellation);

    Task<IReadOnlyList<LinkView>?> GetLinksAsync(CancellationToken cancellation);

    Task<IReadOnlyList<GroupEntry>> GetGroupsAsync(CancellationToken cancellation);

    Task<IReadOnlyList<SiloView>> GetSilosAsync(CancellationToken cancellation);

    Task CreateGroupAsync(string name, int nodes, string? machine, CancellationToken cancellation);

    Task DeleteGroupAsync(string name, CancellationToken cancellation);

    Task<WorldView> GetWorldAsync(CancellationToken cancellation);

    Task<WorldView> ControlWorldAsync(WorldAction action, double value, CancellationToken cancellation);

    Task<PendingView> GetPendingAsync(CancellationToken cancellation);

    Task<StepView> StepWorldAsync(WorldStep step, CancellationToken cancellation);

    Task<string> GetRecordingAsync(CancellationToken cancellation);

    Task<BenchView> BenchAsync(BenchRequest request, CancellationToken cancellation);
}
