using Orleans.Storage;

namespace RaftOrleans;

/// <summary>Options of a provider of Orleans that keeps its records in Raft groups.</summary>
public class RaftProviderOptions
{
    /// <summary>How many nodes each group gets when it is made; 1 to 99, default 3.</summary>
    public int Nodes { get; set; } = 3;

    /// <summary>
    /// How long a call may take before it fails with a <see cref="TimeoutException"/>; 100 ms to 1 h, default 30 s. Calls wait while the
    /// groups are not made yet, and while fewer than a majority of their nodes can be reached.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="RaftGroupOptions.MaxWaitingCalls"/>
    public int MaxWaitingCalls { get; set; } = ClientOptions.DefaultMaxWaitingCalls;

    /// <summary>
    /// The options that each group gets when it is made. By default commands may have 16 MiB, and a silent leader is replaced after 0.5 to
    /// 1 s.
    /// </summary>
    public RaftOptions Raft { get; set; } = LibraryDefaults.Options with { MaxCommandBytes = 16 << 20 };

    /// <summary>Describes a group of the provider.</summary>
    internal GroupSpecification Describe(string group) =>
        new() { Name = group, Nodes = Nodes, Options = Raft, StateMachine = StateMachineRegistry.Documents };

    internal ClientOptions Client => new() { Timeout = Timeout, MaxWaitingCalls = MaxWaitingCalls };

    /// <returns>One line per option that is out of its range; empty if all are valid.</returns>
    internal virtual List<string> Validate()
    {
        List<string> errors = [];
        errors.Require(Timeout >= TimeSpan.FromMilliseconds(100) && Timeout <= TimeSpan.FromHours(1), Timeout, "100 ms to 1 h");
        errors.Require(MaxWaitingCalls is >= 1 and <= RaftGroupOptions.MaxWaitingCallsLimit, MaxWaitingCalls, "1 to 10000000");
        return errors;
    }
}

/// <summary>Options of grain storage in Raft groups.</summary>
public sealed class RaftGrainStorageOptions : RaftProviderOptions
{
    /// <summary>
    /// Over how many groups the states are spread; 1 to 64, default 4. More groups write more at the same time. The number is fixed when
    /// the groups are created: with another one, states would not be found, so the silo does not start.
    /// </summary>
    public int Groups { get; set; } = 4;

    /// <summary>
    /// Whether clearing a state removes its record at once, without fencing an older activation. Otherwise it is collected later. Default false.
    /// </summary>
    public bool DeleteStateOnClear { get; set; }

    /// <summary>Serializes the states; null for the serializer with the storage's name, else Orleans' default. Default null.</summary>
    public IGrainStorageSerializer? GrainStorageSerializer { get; set; }

    /// <summary>
    /// The key of the serializer that wrote the states which do not name theirs: those from before 0.6.0, and imported ones. <c>Default</c>
    /// names the one that the storage has without a key. Default null: their bytes decide, and a read fails where they cannot.
    /// </summary>
    public string? EarlierSerializerKey { get; set; }

    /// <summary>
    /// The maximum size of all states, in bytes; 65,536 or more. Each group gets an equal share, beyond which a write that lets it grow fails with a
    /// <see cref="RaftQuotaExceededException"/>. Default null: the states of all groups on a silo may take 34 % to 45 % of its memory.
    /// </summary>
    public long? QuotaBytes { get; set; }

    /// <summary>The key in the storage's section.</summary>
    internal string? SerializerKey { get; set; }

    internal long? QuotaOfGroup => QuotaBytes / Groups;

    internal override List<string> Validate()
    {
        List<string> errors = base.Validate();
        errors.Require(Groups is >= 1 and <= 64, Groups, "1 to 64");
        errors.Require(QuotaBytes is not < QuotaPolicy.MinBytes, QuotaBytes ?? 0, RaftGrainsOptions.QuotaRange, nameof(QuotaBytes));
        errors.Require(Raft.MaxCommandBytes >= 64 << 10, Raft.MaxCommandBytes, "65536 bytes or more, for the states and their names");
        return errors;
    }
}

/// <summary>Options of a grain directory in a Raft group.</summary>
public sealed class RaftGrainDirectoryOptions : RaftProviderOptions
{
    /// <summary>Sets the defaults. A silent leader is replaced after 0.25 to 0.5 s, because no lease is renewed or seen meanwhile.</summary>
    public RaftGrainDirectoryOptions() => Raft = Raft with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(250),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(500),
        HeartbeatInterval = TimeSpan.FromMilliseconds(50),
    };

    /// <summary>
    /// How long the activations of a silo count after its last sign of life; 500 ms to 1 min, default 1.5 s. A silo that cannot reach the
    /// majority ends its activations before that time is over, and only then others activate these grains. While the group needs more than a
    /// quarter of this time for an answer, silos take longer leases.
    /// </summary>
    public TimeSpan Lease { get; set; } = TimeSpan.FromSeconds(1.5);

    internal override List<string> Validate()
    {
        List<string> errors = base.Validate();
        errors.Require(Lease >= TimeSpan.FromMilliseconds(500) && Lease <= TimeSpan.FromMinutes(1), Lease, "500 ms to 1 min");
        return errors;
    }
}
