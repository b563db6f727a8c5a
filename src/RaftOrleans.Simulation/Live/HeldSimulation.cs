namespace RaftOrleans.Simulation;

/// <summary>Carries out an exact run in a simulated world that its script drives. Every call is recorded, as any other command.</summary>
internal sealed class HeldSimulation(SimulatedLab lab, string name) : IHeldWorld
{
    /// <summary>The world takes a break only while its script waits, and a page in a browser needs those breaks.</summary>
    private const int StepsBetweenBreaks = 64;

    private readonly SimulatedLabGroup _group = new(lab, name);

    /// <summary>The answers that no client has fetched, in the order of their calls.</summary>
    private readonly SortedDictionary<long, (NodeId Node, NodeReply Reply)> _answers = [];
    private long _steps;

    public IWorldStepping Stepping => lab.Stepping;

    public Task<T> StartAsync<T>(Func<Task<T>> loop, CancellationToken cancellation) => loop();

    public Task<HeldMoment> LookAsync() => lab.InTurnAsync(() =>
        new HeldMoment(lab.Now, _answers.Count == 0 ? [] : [.. _answers.Values.Select(static answer => answer.Node).Distinct().Order()]));

    public async Task<HeldMoment> StepAsync(TimeSpan until)
    {
        if (++_steps % StepsBetweenBreaks == 0)
        {
            await Task.Yield();
        }

        lab.World.StepUntil(until);
        return await LookAsync();
    }

    public Task<IReadOnlyList<(long Number, NodeReply Reply)>> ExchangeAsync(NodeId node, NodeCall? call) =>
        lab.InTurnAsync<IReadOnlyList<(long Number, NodeReply Reply)>>(() =>
        {
            if (call is not null)
            {
                Ask(lab.Find(name).Node(node), call, reply => _answers[call.Number] = (node, reply));
            }

            List<(long Number, NodeReply Reply)> answers =
                [.. _answers.Where(answer => answer.Value.Node == node).Select(static answer => (answer.Key, answer.Value.Reply))];
            answers.ForEach(answer => _answers.Remove(answer.Number));
            return answers;
        });

    public Task<GroupShape> DescribeAsync() =>
        lab.InTurnAsync(() => new GroupShape(lab.Find(name).Nodes.Count, lab.Find(name).Settings.Options.MaxCommandBytes));

    public Task<GroupStatus> GetStatusAsync() => _group.GetStatusWithoutMessagesAsync();

    public Task<LeaderView?> ProbeAsync(NodeId node) => lab.InTurnAsync(() => lab.Find(name).Node(node).View);

    public bool IsSilence(LabException failure) => false;

    public Task KeepAsync() => Task.CompletedTask;

    private void Ask(SimulatedNode node, NodeCall call, Action<NodeReply> reply)
    {
        int number = node.Id.Number;
        switch (call)
        {
            case var _ when node.Core is null:
                reply(NodeReply.Of(NodeReach.Down));
                break;
            case { Commands: { } batch }:
                List<ProposalAnswer> answers = [];
                lab.Do(new WorldCommand.ProposeTogether(name, number, batch.Commands, batch.Headers), proposed: answer =>
                {
                    answers.Add(answer);
                    if (answers.Count == batch.Commands.Length)
                    {
                        reply(NodeReply.Of([.. answers]));
                    }
                });
                break;
            case { Read: { } read }:
                lab.Do(
                    new WorldCommand.Read(name, number, read.Query.ToArray(), read.Consistency, read.MaxAge, read.MinIndex),
                    read: answer => reply(node.Core is null ? NodeReply.Of(NodeReach.Down) : NodeReply.Of(answer)));
                break;
            default:
                lab.Do(new WorldCommand.Request(name, number, call.Request!), proposed: answer => reply(NodeReply.Of(answer)));
                break;
        }
    }
}
