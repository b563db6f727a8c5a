namespace RaftOrleans.Simulation;

/// <summary>
/// Carries the calls of the library's client through the simulated network. Calls and answers take time, and are lost on faulty links and with
/// crashing nodes. The client learns who leads only from the nodes.
/// </summary>
/// <param name="find">The group with this name at the moment, or null.</param>
/// <param name="lab">Records the calls, so that a saved run repeats without the client; or null.</param>
internal sealed class SimulatedTransport(SimulatedProcess process, string name, Func<SimulatedGroup?> find, SimulatedLab? lab = null) : INodeTransport
{
    /// <summary>Stands for the bytes of a batch on a narrow link, where only their number matters.</summary>
    private static readonly byte[] Zeros = new byte[Lane.MaxBytesPerAttempt];

    private readonly List<(ReadOnlyMemory<byte>[] Commands, NarrowWire Wire)> _uploads = [];

    /// <summary>The node that its reads prefer.</summary>
    public NodeId Neighbour { get; init; } = process.Home;

    /// <summary>Whether calls take no time and a crashed node always refuses them, as within a silo host.</summary>
    public bool IsDirect { get; init; }

    /// <summary>The latest reply to a command, request or read that has reached the client; null before the first.</summary>
    public (NodeId From, NodeReply Reply, TimeSpan At)? LastReply { get; private set; }

    public NodeId FindNearReader() =>
        Neighbour.IsMember && find()?.Nodes.ElementAtOrDefault(Neighbour.Number - 1)?.Core is { ServesNearReads: true }
            ? Neighbour
            : NodeId.None;

    public Task<GroupShape> DescribeAsync() => AskControlAsync(static group => new GroupShape(group.Nodes.Count, group.Settings.Options.MaxCommandBytes));

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        AskControlAsync(group => new GroupStatus(name, group.World.Now, [.. group.Nodes.Select(node => SimulatedStatus.Of(node, group.World.Now))]));

    public Task<NodeReply> ProposeAsync(Route route, CommandBatch batch) =>
        CallAsync(route, batch.Commands, NodeReply.Of, (node, reply) =>
        {
            BatchAnswers answers = new(batch.Commands.Length, reply);
            if (lab is null)
            {
                node.Propose(answers, batch);
                return;
            }

            for (int i = 0; i < batch.Commands.Length; i++)
            {
                int place = i;
                lab.Do(CommandOf(route.Node, batch.Commands[i], batch.Headers?[i] ?? default), proposed: answer => answers.Answer(place, answer));
            }
        });

    public Task<NodeReply> RequestAsync(Route route, LeaderRequest request, string? parent) => CallAsync(route, [], NodeReply.Of, (node, reply) =>
    {
        if (lab is null)
        {
            node.Call(request.GetType().Name, request.Ask, answer => reply(NodeReply.Of(answer)));
        }
        else
        {
            lab.Do(new WorldCommand.Request(name, route.Node.Number, request), proposed: answer => reply(NodeReply.Of(answer)));
        }
    });

    public Task<NodeReply> ReadAsync(NodeId node, ReadRequest request) => CallAsync(new Route(node), [], NodeReply.Of, (asked, reply) =>
    {
        if (lab is null)
        {
            asked.Read(request, answer => reply(NodeReply.Of(answer)));
        }
        else
        {
            WorldCommand.Read read = new(name, node.Number, request.Query.ToArray(), request.Consistency, request.MaxAge, request.MinIndex);
            lab.Do(read, read: answer => reply(NodeReply.Of(answer)));
        }
    });

    public Task<LeaderView?> ProbeAsync(Route route) => CallAsync<LeaderView?>(route, [], static _ => null, static (node, reply) =>
    {
        // A frozen process answers nothing.
        if (node.View is { } view)
        {
            reply(view);
        }
    });

    public bool IsSending(CommandBatch batch) => _uploads.Exists(upload => upload.Commands == batch.Commands && upload.Wire.IsSending);

    public bool IsAbsent(NodeId node) => false;

    private WorldCommand CommandOf(NodeId node, ReadOnlyMemory<byte> command, CommandHeader header) => header.IsPlain
        ? new WorldCommand.Propose(name, node.Number, command.ToArray())
        : new WorldCommand.Request(name, node.Number, header.With(command).Id is { } id
            ? new NamedCommandRequest(id, command)
            : new SessionCommandRequest(header.Session, header.Sequence, header.FirstOutstanding, command));

    private async Task<T> AskControlAsync<T>(Func<SimulatedGroup, T> ask)
    {
        await process.DelayAsync(Latency());
        return process.Loss >= 1 ? throw new LabException(LabFailure.Unavailable, $"the control of group '{name}' cannot be reached")
            : find() is { } group ? ask(group)
            : throw new LabException(LabFailure.NotFound, $"there is no group '{name}'");
    }

    /// <param name="commands">What must pass a narrow link first.</param>
    /// <param name="refusal">The reply where no process takes the call.</param>
    /// <param name="ask">Hands the call to the node, which may reply once.</param>
    private Task<T> CallAsync<T>(Route route, ReadOnlyMemory<byte>[] commands, Func<NodeReach, T> refusal, Action<SimulatedNode, Action<T>> ask)
    {
        TaskCompletionSource<T> done = new();
        NodeId first = route.Via.IsMember ? route.Via : route.Node;
        if (process.IsDead || Travel(route, isAnswer: false) is not { } there)
        {
            return done.Task;
        }

        long bytes = commands.Sum(static command => (long)command.Length);
        if (bytes == 0 || process.Home.IsNone || process.Home == first || process.World.WireBetween(process.Home, first) is not { } wire)
        {
            process.Elsewhere(there, Arrive);
        }
        else if (wire.Upload(name, bytes <= Zeros.Length ? Zeros.AsMemory(0, (int)bytes) : new byte[bytes], Uploaded))
        {
            _uploads.Add((commands, wire));
        }
        else
        {
            Reply(refusal(NodeReach.Down));
        }

        return done.Task;

        void Uploaded()
        {
            _uploads.RemoveAll(upload => upload.Commands == commands);
            process.Elsewhere(there, Arrive);
        }

        void Arrive()
        {
            if (find() is not { } group || route.Node.Number > group.Nodes.Count)
            {
                Reply(refusal(NodeReach.NoGroup));
            }
            else if (group.Node(route.Node) is { Process: not ProcessState.Crashed } node)
            {
                ask(node, reply => Answer(node, reply));
            }
            else if (IsDirect || process.Random.Chance(0.5))
            {
                // The port refuses the connection. Otherwise the whole machine is gone, and nothing answers.
                Reply(refusal(NodeReach.Down));
            }
        }

        void Answer(SimulatedNode node, T reply)
        {
            if (node.Process != ProcessState.Crashed || IsDirect || process.Random.Chance(0.5))
            {
                Reply(reply);
            }
        }

        void Reply(T reply)
        {
            if (Travel(route, isAnswer: true) is { } back)
            {
                process.After(back, () =>
                {
                    LastReply = reply is NodeReply answer ? (route.Node, answer, process.World.Now) : LastReply;
                    done.TrySetResult(reply);
                });
            }
        }
    }

    /// <returns>How long a call or its answer takes; null if it is lost.</returns>
    private TimeSpan? Travel(Route route, bool isAnswer)
    {
        if (IsDirect && route.Via.IsNone)
        {
            return TimeSpan.Zero;
        }

        SimulatedGroup? group = find();
        if (process.Loss > 0 && process.Random.Chance(process.Loss))
        {
            return null;
        }

        return route.Via.IsNone ? Hop(process.Home, route.Node)
            : Exists(route.Via) && group!.Node(route.Via).Process == ProcessState.Running ? Hop(process.Home, route.Via) + Hop(route.Via, route.Node)
            : null;

        bool Exists(NodeId node) => node.IsMember && node.Number <= group?.Nodes.Count;

        TimeSpan? Hop(NodeId from, NodeId to)
        {
            if (from == to || !Exists(from) || !Exists(to))
            {
                return Latency();
            }

            SimulatedLink link = isAnswer ? group!.Link(to, from) : group!.Link(from, to);
            return link.IsCut || link.IsClogged || process.Random.Chance(link.Faults.Drop)
                ? null
                : Latency() + link.Faults.Delay + process.Random.NextTime(TimeSpan.Zero, link.Faults.Jitter);
        }
    }

    private TimeSpan Latency() =>
        IsDirect ? TimeSpan.Zero : process.Random.NextTime(process.World.Options.LatencyMin, process.World.Options.LatencyMax);
}
