namespace RaftOrleans.Core;

/// <summary>Carries the calls of a <see cref="GroupClient"/> to the nodes of one group. It neither retries nor limits time.</summary>
/// <remarks>A call may never return. If it throws, the node may have received it.</remarks>
internal interface INodeTransport
{
    /// <summary>Reads the group's current size and limits.</summary>
    /// <exception cref="LabException">The group does not exist, or cannot be found now.</exception>
    Task<GroupShape> DescribeAsync();

    Task<NodeReply> ProposeAsync(Route route, CommandBatch batch);

    /// <summary>Whether a batch still waits in this process for a narrow link. It is then not lost, however long it takes.</summary>
    bool IsSending(CommandBatch batch) => false;

    /// <param name="parent">The parent activity, or null if the call is not traced.</param>
    Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent);

    Task<NodeReply> ReadAsync(NodeId node, ReadRequest request);

    /// <summary>A follower on this machine that answers a linearizable read sooner than the leader does; otherwise none.</summary>
    NodeId FindNearReader() => NodeId.None;

    /// <summary>Asks a node who leads. The node answers without its disk and without other nodes.</summary>
    /// <returns>Null if the node does not run.</returns>
    Task<LeaderView?> ProbeAsync(Route route);

    /// <summary>Whether the node is known to be unreachable, so that no caller has to find that out by waiting.</summary>
    bool IsAbsent(NodeId node);

    /// <exception cref="LabException">The status cannot be read now.</exception>
    Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken);
}

/// <summary>A group of the laboratory to which a workload can connect its own <see cref="GroupClient"/>s.</summary>
internal interface IConnectableGroup
{
    /// <summary>A connection without delay or loss, which the faults of the links between nodes do not touch.</summary>
    /// <param name="client">Selects the random numbers of a simulated client.</param>
    (INodeTransport Transport, ClientRuntime Runtime) Connect(int client);
}

/// <param name="Nodes">The highest number of a node.</param>
internal sealed record GroupShape(int Nodes, int MaxCommandBytes)
{
    /// <summary>The numbers below <see cref="Nodes"/> whose nodes have moved away.</summary>
    public IReadOnlyList<int> Vacant { get; init; } = [];

    public int Count => Nodes - Vacant.Count;

    public bool Has(int number) => number <= Nodes && !Vacant.Contains(number);
}

/// <param name="Via">The node that passes the call on, or none for a direct call.</param>
internal readonly record struct Route(NodeId Node, NodeId Via = default);

/// <summary>Commands that travel in one call.</summary>
/// <param name="Headers">One for each command; null if none has a session or an id.</param>
/// <param name="Parents">The parent activity of each command; null if none is traced.</param>
internal readonly record struct CommandBatch(ReadOnlyMemory<byte>[] Commands, CommandHeader[]? Headers, string?[]? Parents);

/// <summary>The session and number of a command, or its id, as in <see cref="SessionCommand"/>. The default marks a plain command.</summary>
internal readonly record struct CommandHeader(long Session, long Sequence, long FirstOutstanding)
{
    public bool IsPlain => this == default;

    public bool IsValid => IsPlain || (Session >= 0 && FirstOutstanding >= 1 && Sequence >= (Session == 0 ? 1 : FirstOutstanding));

    public static CommandHeader Of(CommandId id) => new(0, id.Time, id.Random);

    public SessionCommand With(ReadOnlyMemory<byte> command) => Session == 0
        ? SessionCommand.Of(new CommandId(Sequence, FirstOutstanding), command)
        : new SessionCommand(Session, Sequence, FirstOutstanding, command);
}

/// <summary>Whether a call has reached a process.</summary>
internal enum NodeReach
{
    Reached,

    /// <summary>The process does not run, and has certainly not received the call.</summary>
    Down,

    /// <summary>The group has no such node: it was deleted.</summary>
    NoGroup,
}

/// <param name="Answers">One for each command of a batch, or one for a request; null for a read.</param>
internal readonly record struct NodeReply(NodeReach Reach, ProposalAnswer[]? Answers, ReadAnswer Read = default)
{
    public static NodeReply Of(params ProposalAnswer[] answers) => new(NodeReach.Reached, answers);

    public static NodeReply Of(in ReadAnswer answer) => new(NodeReach.Reached, null, answer);

    public static NodeReply Of(NodeReach reach) => new(reach, null, new ReadAnswer(ReadOutcome.NotLeader, 0, default, NodeId.None));

    /// <summary>The answer to a command or request.</summary>
    public ProposalAnswer this[int place] => Answers?[place] ?? ProposalAnswer.NotLeader(NodeId.None);
}

/// <summary>Who leads, as one node sees it.</summary>
/// <param name="IsIdle">Whether no proposal waits at the node. A call that it has not answered was then lost, or has not arrived yet.</param>
internal sealed record LeaderView(NodeId Leader, long Term, bool IsIdle);
