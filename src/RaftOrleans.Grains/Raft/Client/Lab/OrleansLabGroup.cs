using System.Buffers;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>The controls of one group, over its grains.</summary>
internal sealed class OrleansLabGroup
    : GroupCalls, IFaultGroup, IClientGroup, IConnectableGroup, IRepairableGroup, INodeNaming, IJournalOwner
{
    public static readonly TimeSpan DefaultWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RawWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FeedRetryAfter = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FollowFor = TimeSpan.FromSeconds(5);

    /// <summary>A quiet reader is always there, and a silo that stops waits for its call.</summary>
    private static readonly TimeSpan FollowQuietlyFor = TimeSpan.FromMilliseconds(500);
    private const int EventsPerPage = 500;

    private readonly IGrainFactory _grains;
    private readonly NodeClock _clock;
    private readonly IControlGrain _control;
    private readonly GrainTransport _transport;
    private readonly Action<OrleansLabGroup> _found;
    private readonly JournalClient _journal;
    private GroupSpecification? _specification;

    /// <param name="found">Told when the group turns out to exist.</param>
    /// <param name="local">The nodes of this silo; null in a client.</param>
    /// <param name="links">Carries calls from a silo; null in a client.</param>
    public OrleansLabGroup(
        string name,
        IGrainFactory grains,
        NodeClock clock,
        Action<OrleansLabGroup> found,
        SiloNodes? local = null,
        GroupLinks? links = null,
        SearchBudget? searches = null)
        : base(DefaultWithin)
    {
        _found = found;
        Name = name;
        _grains = grains;
        _clock = clock;
        _control = grains.GetControl(name);
        _transport = new GrainTransport(name, grains, clock.Provider, local) { Found = Found, Links = links };
        _journal = new JournalClient(name, grains, clock, isInSilo: local is not null);
        Client = NewClient(new ClientOptions { Searches = searches });
    }

    public string Name { get; }

    public override GroupClient Client { get; }

    public GroupClient NewClient(ClientOptions options) => new(Name, _transport, ClientRuntime.Of(_clock.Provider), options);

    public (INodeTransport Transport, ClientRuntime Runtime) Connect(int client) => (_transport, ClientRuntime.Of(_clock.Provider));

    public async Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default)
    {
        GroupStatus status = Learn(await Ask(_control.GetStatus, cancellation));

        if (_specification is { } known && known.NumberedNodes != status.NumberedNodes)
        {
            // Another client has deleted the group and created a new one.
            Forget();
        }

        return status;
    }

    public async ValueTask<bool> HasNumberedNodesAsync(CancellationToken cancellationToken) =>
        (await SpecificationAsync(cancellationToken)).NumberedNodes;

    public async Task<string> GetStateMachineAsync(CancellationToken cancellation = default) =>
        (await SpecificationAsync(cancellation)).StateMachine;

    public async Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default)
    {
        if (from < 1 || count is < 1 or > 10_000)
        {
            throw new LabException(
                LabFailure.Invalid, $"from is {from} and count is {count}; from must be 1 or more, and count 1 to 10000");
        }

        return await AskNode(await CheckAsync(node, cancellation), grain => grain.ReadLog(from, count), cancellation);
    }

    public async Task<Message> SendRawAsync(Message message, CancellationToken cancellation = default)
    {
        CheckNumbers(MessageKinds.WithSender(message, message.From));
        NodeId node = await CheckAsync(message.To, cancellation);
        MessageEnvelope? reply = await AskNode(node, grain => grain.SendRaw(new MessageEnvelope([message]), RawWithin), cancellation);
        return reply?.Messages[0] ?? throw new LabException(
            LabFailure.TimedOut,
            $"node {node} has not replied within {RawWithin.TotalSeconds} s; a node ignores candidates while it hears a leader");
    }

    public async Task<FaultOrder> InjectAsync(FaultOrder order, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        FaultOrder done = await GrainCall.Run(
            _control.Inject(order),
            $"the control of group '{Name}'",
            _clock.Provider,
            cancellation,
            order.Faults is [ProcessFault.Wipe or ProcessFault.Duplicate or ProcessFault.LoseRecords] ? LongTimeout.Time : null);
        return Learn(done);
    }

    public async Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) =>
        await AskNode(await CheckAsync(node, cancellation), grain => GrainCall.WithResult(grain.TakeSnapshot()), cancellation);

    public async Task<NodeId> AddNodeAsync(CancellationToken cancellation = default)
    {
        NodeId node = await Ask(_control.AddNode(), cancellation);
        Forget();
        await SpecificationAsync(cancellation);
        return node;
    }

    public async Task<NodeId> WipeToReplaceAsync(NodeId node, CancellationToken cancellation)
    {
        NodeId next = await Ask(_control.WipeToReplace(node), cancellation, LongTimeout.Time);
        Client.Hint(node, NodeHint.Silent);
        return next;
    }

    public async Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default)
    {
        // Another client of the cluster may have changed them.
        Forget();
        return (await SpecificationAsync(cancellation)).Options;
    }

    public async Task ChangeOptionsAsync(RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default)
    {
        await Ask(_control.ChangeOptions(options, expected), cancellation);
        Forget();
        await SpecificationAsync(cancellation);
    }

    public Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation = default) => Ask(_control.GetNetwork, cancellation);

    public Task RecordAsync(GroupAction action) => _journal.RecordAsync(action);

    public Task<JournalContent> ReadJournalAsync(CancellationToken cancellation) => _journal.ReadJournalAsync(cancellation);

    public IAsyncEnumerable<LabEvent> EventsAsync(long after = 0, bool follow = true, CancellationToken cancellation = default) =>
        ReadFeedAsync(after, follow, isQuiet: false, cancellation);

    /// <summary>Follows the events that the nodes report anyway, and lets the group sleep.</summary>
    public IAsyncEnumerable<LabEvent> FollowQuietlyAsync(long after, CancellationToken cancellation) =>
        ReadFeedAsync(after, follow: true, isQuiet: true, cancellation);

    private async IAsyncEnumerable<LabEvent> ReadFeedAsync(long after, bool follow, bool isQuiet, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Forget();
        await SpecificationAsync(cancellation);
        IEventFeedGrain feed = _grains.GetEventFeed(Name);
        while (true)
        {
            EventPage page = await ReadEventsAsync(feed, after, follow, isQuiet, cancellation);
            bool isNewFeed = page.Events.Length == 0 || LabEvents.IsBegunAgain(page.Events[0]);
            foreach (LabEvent happened in page.Events)
            {
                yield return happened;
                if (happened is { Kind: LabEventKind.Group, Name: EventFeedGrain.Deleted })
                {
                    yield break;
                }
            }

            if (!follow && (page.IsEnd || page.Events.Length == 0))
            {
                yield break;
            }

            if (page.IsEnd || (isNewFeed && await Ask(_control.GetSpecification, cancellation) is null))
            {
                // The feed that knew of the end is gone with its last events.
                yield return LabEvents.Group(_clock.Now, EventFeedGrain.Deleted, "the group is gone") with { Group = Name, Number = page.Next + 1 };
                yield break;
            }

            after = page.Next;
        }
    }

    /// <summary>Reads on. A follower outlives the feed's silo: a new feed begins on another one, and says that events are lost.</summary>
    private async Task<EventPage> ReadEventsAsync(IEventFeedGrain feed, long after, bool follow, bool isQuiet, CancellationToken cancellation)
    {
        if (isQuiet)
        {
            RequestContext.Set(EventFeedGrain.QuietReader, true);
        }

        while (true)
        {
            try
            {
                Task<EventPage> page = feed.Read(after, EventsPerPage, isQuiet ? FollowQuietlyFor : follow ? FollowFor : TimeSpan.Zero);
                return await GrainCall.Run(page, $"the event feed of group '{Name}'", _clock.Provider, cancellation);
            }
            catch (LabException error) when (follow && error.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
            {
                await Task.Delay(FeedRetryAfter, _clock.Provider, cancellation);
            }
        }
    }

    /// <summary>The group may be gone, or another with the same name: its properties are read again.</summary>
    internal void Forget() => _specification = null;

    private void Found(GroupSpecification specification)
    {
        _specification = specification;
        _found(this);
    }

    /// <summary>A node never meets a negative term or index, and what cannot be encoded could not come from another silo either.</summary>
    private static void CheckNumbers(Message message)
    {
        try
        {
            MessageCodec.Encode(message, new ArrayBufferWriter<byte>(MessageCodec.EstimateSize(message)));
        }
        catch (ArgumentException error)
        {
            throw new LabException(LabFailure.Invalid, Diagnostic.Because("no node would send this message", error.Message), error);
        }
    }

    private IRaftNodeGrain Node(NodeId node) => _transport.Grain(node);

    private Task Ask(Task call, CancellationToken cancellation) => GrainCall.Run(call, $"the control of group '{Name}'", _clock.Provider, cancellation);

    private Task<T> Ask<T>(Task<T> call, CancellationToken cancellation, TimeSpan? within = null) =>
        GrainCall.Run(call, $"the control of group '{Name}'", _clock.Provider, cancellation, within);

    private Task<T> Ask<T>(Func<Task<T>> question, CancellationToken cancellation) => Ask(GrainCall.AskAsync(question, _clock.Provider, cancellation), cancellation);

    private Task<T> AskNode<T>(NodeId node, Func<IRaftNodeGrain, Task<T>> call, CancellationToken cancellation) =>
        GrainCall.Run(call(Node(node)), $"node {node} of group '{Name}'", _clock.Provider, cancellation);

    private async ValueTask<GroupSpecification> SpecificationAsync(CancellationToken cancellation)
    {
        // Another caller may forget it at any moment.
        GroupSpecification? group = _specification;
        if (group is null)
        {
            GroupSpecification found = await Ask(_control.GetSpecification, cancellation) ?? throw NotFound();
            Found(found);
            return found;
        }

        return group;
    }

    private LabException NotFound() => new(LabFailure.NotFound, $"there is no group '{Name}'");

    private ValueTask<NodeId> CheckAsync(NodeId node, CancellationToken cancellation) => Client.CheckAsync(node, commandBytes: 0, cancellation);
}
