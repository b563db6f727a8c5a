using System.Buffers;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Simulation;

/// <summary>The controls of one group of a simulated lab.</summary>
internal sealed partial class SimulatedLabGroup(SimulatedLab lab, string name)
    : IFaultGroup, IConnectableGroup, INodeNaming, IJournalOwner
{
    /// <summary>Most entries that are read from a log at once.</summary>
    private const int MaxLogLines = 10_000;

    /// <summary>How long a node may be silent after a hand-made message.</summary>
    private static readonly TimeSpan RawPatience = TimeSpan.FromSeconds(1);

    /// <summary>How long a caller waits before it tries again; about a heartbeat of fast options.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(5);

    public string Name => name;

    public (INodeTransport Transport, ClientRuntime Runtime) Connect(int client)
    {
        lab.NeedOwnNodes("sessions, which the clients of this workload need");
        SimulatedProcess process = new(lab.World, client, (time, action) => _ = lab.InTurnAsync(() => lab.After(time, action)));
        return (new SimulatedTransport(process, name, () => lab.Groups.GetValueOrDefault(name), lab) { IsDirect = true }, process);
    }

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default) => InTurnAsync(group => StatusOf(group, lab.MessagesOf(name)));

    /// <summary>For callers that ask after every event: describing the latest messages is most of the cost of a status.</summary>
    public Task<GroupStatus> GetStatusWithoutMessagesAsync() => InTurnAsync(group =>
    {
        // A page may show this moment later.
        lab.MessagesOf(name).KeepRecording(lab.Now);
        return StatusOf(group, messages: null);
    });

    public ValueTask<bool> HasNumberedNodesAsync(CancellationToken cancellationToken) =>
        new(InTurnAsync(_ => lab.FlagsOf(name).NumberedNodes));

    private GroupStatus StatusOf(SimulatedGroup group, LatestMessages? messages) =>
        new(name, lab.Now, [.. group.Nodes.Select(node => StatusOf(node, messages))])
        {
            StateMachine = lab.MachineOf(name),
            NumberedNodes = lab.FlagsOf(name).NumberedNodes,
            Variant = group.Settings.Options.Variant,
            IsOfScenario = lab.FlagsOf(name).IsOfScenario,
            Life = lab.FeedOf(name).Life,
            Rewinds = lab.Rewinds,
        };

    private NodeStatus StatusOf(SimulatedNode node, LatestMessages? messages) =>
        SimulatedStatus.Of(node, lab.Now, messages) with { SyncTime = lab.SyncTimeOf(name, node) };

    public Task<string> GetStateMachineAsync(CancellationToken cancellation = default) => InTurnAsync(_ => lab.MachineOf(name));

    public Task<IReadOnlyList<Violation>> GetViolationsAsync(CancellationToken cancellation = default) =>
        InTurnAsync(lab.ViolationsOf);

    public Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        byte[] bytes = command.ToArray();
        return RaftActivities.FollowAsync(name, () => RetryAsync(
            via,
            within,
            (node, left) => RaftActivities.FollowAsync(name, node, () => TryAsync(bytes.Length, new WorldCommand.Propose(name, node.Number, bytes), left, cancellation)),
            static answer => answer.Outcome is ProposalOutcome.Applied or ProposalOutcome.Unknown or ProposalOutcome.Refused,
            ProposalAnswer.NotLeader(NodeId.None),
            cancellation));
    }

    public Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) => ReadAsync(new ReadRequest(query, consistency), via, within, cancellation);

    public Task<ReadAnswer> ReadAsync(
        ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        byte[] bytes = request.Query.ToArray();
        return RetryAsync(
            via,
            within,
            async (node, left) => (await TryReadAsync(node, request with { Query = bytes }, left, cancellation)).OrThrow(),
            static answer => answer.Outcome == ReadOutcome.Answered,
            new ReadAnswer(ReadOutcome.NotLeader, 0, default, NodeId.None),
            cancellation);
    }

    public Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        if (request.Validate() is { } problem)
        {
            throw new LabException(LabFailure.Invalid, problem);
        }

        lab.NeedOwnNodes("sessions, membership changes or transfers");
        return RaftActivities.FollowAsync(name, () => RetryAsync(
            via,
            within,
            (node, left) => RaftActivities.FollowAsync(
                name, node, () => TryAsync(request.CommandSize(), new WorldCommand.Request(name, node.Number, request), left, cancellation)),
            static answer => answer.Outcome is not (ProposalOutcome.NotLeader or ProposalOutcome.Busy or ProposalOutcome.Dropped),
            ProposalAnswer.NotLeader(NodeId.None),
            cancellation));
    }

    public Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) => InTurnAsync(group =>
    {
        lab.NeedOwnNodes("snapshots");
        RequireRunning(FindNode(group, node));
        lab.Do(new WorldCommand.TakeSnapshot(name, node.Number));
    });

    public Task<NodeId> AddNodeAsync(CancellationToken cancellation = default) => InTurnAsync(group =>
    {
        lab.NeedOwnNodes("new nodes");
        if (group.Nodes.Count >= GroupSpecification.MaxNodes)
        {
            throw new LabException(LabFailure.Conflict, $"a group may have at most {GroupSpecification.MaxNodes} nodes");
        }

        lab.Do(new WorldCommand.AddNode(name));
        return group.Nodes[^1].Id;
    });

    public Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default) => InTurnAsync(static group => group.Settings.Options);

    public Task ChangeOptionsAsync(
        RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default) => InTurnAsync(group =>
    {
        if (expected is not null && expected != group.Settings.Options)
        {
            throw GroupOptions.OthersInForce();
        }

        if (group.WhyNot(options) is { Count: > 0 } refusals)
        {
            throw new LabException(LabFailure.Invalid, Diagnostic.All(refusals));
        }

        lab.Do(new WorldCommand.ChangeOptions(name, options));
    });

    public Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default) =>
        InTurnAsync(group =>
        {
            if (from < 1 || count is < 1 or > MaxLogLines)
            {
                throw new LabException(
                    LabFailure.Invalid, $"from is {from} and count is {count}; from must be 1 or more, and count 1 to {MaxLogLines}");
            }

            return SimulatedStatus.LogOf(FindNode(group, node), group.Settings.StateMachine(), from, count);
        });

    public Task<Message> SendRawAsync(Message message, CancellationToken cancellation = default) => lab.CallAsync<Message?>(
        RawPatience,
        done =>
        {
            lab.NeedOwnNodes("messages made by hand");
            SimulatedGroup group = lab.Find(name);
            Message addressed = MessageKinds.WithSender(message, lab.NewOutside());
            RequireRunning(FindNode(group, addressed.To));
            ArrayBufferWriter<byte> bytes = new();
            MessageCodec.Encode(addressed, bytes);
            lab.Do(new WorldCommand.Raw(name, bytes.WrittenSpan.ToArray()), replied: done);
            lab.After(RawPatience, () =>
            {
                group.ForgetOutside(addressed.From);
                done(null);
            });
        },
        cancellation).ContinueWith(
            reply => reply.GetAwaiter().GetResult()
                ?? throw new LabException(LabFailure.TimedOut, $"{message.To} does not answer: it ignores this message, or is paused"),
            cancellation,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);

    public async IAsyncEnumerable<LabEvent> EventsAsync(
        long after = 0, bool follow = true, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        EventFeed feed = await lab.InTurnAsync(() => lab.FeedOf(name));
        await foreach (LabEvent labEvent in feed.ReadAsync(after, follow, cancellation))
        {
            yield return labEvent;
        }
    }

    public async Task RecordAsync(GroupAction action) => await InTurnAsync(_ => lab.FeedOf(name).Journal.Add(action))
        .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);

    public Task<JournalContent> ReadJournalAsync(CancellationToken cancellation) =>
        InTurnAsync(_ => lab.FeedOf(name).Journal.Read(until: lab.Now));

    internal static SimulatedNode FindNode(SimulatedGroup group, NodeId node) => group.Nodes.FirstOrDefault(found => found.Id == node)
        ?? throw new LabException(
            LabFailure.NotFound, $"group '{group.Settings.Name}' has no node {node}; it has {string.Join(", ", group.Members)}");

    private static void RequireRunning(SimulatedNode node)
    {
        if (node.Process == ProcessState.Crashed)
        {
            throw new LabException(LabFailure.Unavailable, Diagnoses.Crashed($"{node.Id}"));
        }
    }

    private Task<T> InTurnAsync<T>(Func<SimulatedGroup, T> action) => lab.InTurnAsync(() => action(lab.Find(name)));

    private Task InTurnAsync(Action<SimulatedGroup> action) => lab.InTurnAsync(() => action(lab.Find(name)));

    /// <summary>Asks one node, or the leader as long as the request certainly went nowhere and there is time.</summary>
    private async Task<T> RetryAsync<T>(
        NodeId? via, TimeSpan? within, Func<NodeId, TimeSpan, Task<T>> ask, Func<T, bool> isFinal, T nobody, CancellationToken cancellation)
    {
        TimeSpan end = lab.Now + (within ?? lab.OperationTimeout);
        if (via is { } node)
        {
            await InTurnAsync(group => RequireRunning(FindNode(group, node)));
            return await ask(node, end - lab.Now);
        }

        T last = nobody;
        while (true)
        {
            NodeId leader = await InTurnAsync(group => group.Leader?.Id ?? NodeId.None);
            TimeSpan left = end - lab.Now;

            // In a fast world the time may be over before the request is out; then it must not go out any more.
            if (left <= TimeSpan.Zero)
            {
                return last;
            }

            if (!leader.IsNone)
            {
                last = await ask(leader, left);
                if (isFinal(last))
                {
                    return last;
                }
            }

            await lab.DelayAsync(left < RetryPause ? left : RetryPause, cancellation);
        }
    }

    private void CheckSize(int bytes)
    {
        int limit = lab.Find(name).Settings.Options.MaxCommandBytes;
        if (bytes > limit)
        {
            throw new LabException(LabFailure.Invalid, $"the command has {bytes} bytes; the maximum is {limit}");
        }
    }

    private Task<ProposalAnswer> TryAsync(int bytes, WorldCommand command, TimeSpan patience, CancellationToken cancellation) =>
        lab.CallAsync<ProposalAnswer>(
            patience,
            done =>
            {
                CheckSize(bytes);
                lab.Do(command, proposed: done);
                lab.After(patience, () => done(ProposalAnswer.Unknown(NodeId.None)));
            },
            cancellation);

    private Task<ReadAnswer> TryReadAsync(NodeId node, ReadRequest request, TimeSpan patience, CancellationToken cancellation) =>
        lab.CallAsync<ReadAnswer>(
            patience,
            done =>
            {
                byte[] query = request.Query.ToArray();
                lab.Do(new WorldCommand.Read(name, node.Number, query, request.Consistency, request.MaxAge, request.MinIndex), read: done);
                lab.After(patience, () => done(new ReadAnswer(ReadOutcome.TimedOut, 0, default, NodeId.None)));
            },
            cancellation);
}
