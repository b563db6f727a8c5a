using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>The list of all groups; there is one, with the key <see cref="Key"/>.</summary>
[Alias("RaftOrleans.IGroupDirectoryGrain")]
internal interface IGroupDirectoryGrain : IGrainWithStringKey
{
    const string Key = "groups";

    [AlwaysInterleave]
    [Alias("GetGroups")]
    Task<IReadOnlyList<string>> GetGroups();

    /// <summary>The groups that are neither being created nor deleted.</summary>
    [AlwaysInterleave]
    [Alias("GetLastingGroups")]
    Task<IReadOnlyList<string>> GetLastingGroups();

    [AlwaysInterleave]
    [Alias("CountGroups")]
    Task<int> CountGroups();

    [AlwaysInterleave]
    [Alias("CountLeaders")]
    Task<IReadOnlyList<LeaderCount>> CountLeaders();

    [AlwaysInterleave]
    [Alias("Create")]
    Task Create(GroupSpecification specification);

    [AlwaysInterleave]
    [ResponseTimeout(LongTimeout.Text)]
    [Alias("Delete")]
    Task Delete(string group);

    /// <summary>Lists the group if it is new, and hands the order to its control.</summary>
    [AlwaysInterleave]
    [Alias("BeginRestore")]
    Task<RestoreMark> BeginRestore(RestoreOrder order);

    [AlwaysInterleave]
    [Alias("GetStateMachines")]
    Task<IReadOnlyList<StateMachineDescription>> GetStateMachines();

    [AlwaysInterleave]
    [Alias("EncodeCommand")]
    Task<ReadOnlyMemory<byte>> EncodeCommand(string machine, IReadOnlyList<string> words);

    [AlwaysInterleave]
    [Alias("EncodeQuery")]
    Task<ReadOnlyMemory<byte>> EncodeQuery(string machine, IReadOnlyList<string> words);

    [AlwaysInterleave]
    [Alias("ReadResult")]
    Task<StateMachineResult> ReadResult(string machine, ReadOnlyMemory<byte> result);

    [OneWay]
    [AlwaysInterleave]
    [Alias("Wake")]
    Task Wake();
}
