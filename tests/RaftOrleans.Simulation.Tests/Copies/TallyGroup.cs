using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Simulation.Tests.Copies;

/// <summary>A simulated group whose first state machines have faults of their own. Those of later starts have <see cref="Later"/>.</summary>
internal sealed class TallyGroup
{
    public static readonly RaftOptions Sleepy = new() { SleepAfter = TimeSpan.FromMilliseconds(500) };
    public static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TallyFaults[] _faults;

    /// <summary>Starts it. <c>create</c> gets the number of the start, from 1. With logs the host does the snapshot work, as in a silo.</summary>
    public TallyGroup(
        RaftOptions? options = null,
        int nodes = 3,
        Func<int, TallyFaults, IStateMachine>? create = null,
        bool hasLogs = false,
        int padding = 0,
        TimeSpan stateTime = default,
        HostDuties? host = null)
    {
        int starts = 0;
        _faults = [.. Enumerable.Range(0, nodes).Select(_ => new TallyFaults { Padding = padding })];
        Later = new TallyFaults { Padding = padding };
        create ??= static (_, faults) => new Tally(faults);
        SimulatedGroupSettings settings = new()
        {
            Nodes = nodes,
            Options = options ?? RaftOptions.Default,
            HasLogs = hasLogs,
            StateTime = stateTime,
            Host = host ?? HostDuties.Standard,
            StateMachine = () => create(++starts, starts <= nodes ? _faults[starts - 1] : Later),
        };
        Group = World.CreateGroup(settings, group => group.Tracer = Trace.Add);
        Until(() => Group.Leader is { Core.LastApplied: > 0 });
    }

    public World World { get; } = new(seed: 1);

    public SimulatedGroup Group { get; }

    public TallyFaults Later { get; }

    public List<TraceEvent> Trace { get; } = [];

    public IEnumerable<TallyFaults> AllFaults => _faults.Append(Later);

    public SimulatedNode Leader => Group.Leader!;

    public SimulatedNode[] Followers => [.. Group.Nodes.Where(node => node != Group.Leader)];

    public IEnumerable<string> Differences => Trace.Where(static step => step.Kind == TraceKind.CopiesDiffer).Select(static step => step.Reason).Distinct();

    public TallyFaults FaultsOf(SimulatedNode node) => _faults[node.Id.Number - 1];

    public void Until(Func<bool> condition, TimeSpan? within = null) => Assert.True(World.RunUntil(condition, within ?? Minute));

    public void Run(TimeSpan time) => World.RunUntil(World.Now + time);

    public ProposalAnswer Send(string command = "add")
    {
        ProposalAnswer? answer = null;
        Until(() => Group.Leader is not null);
        Group.Propose(Leader.Id, Encoding.UTF8.GetBytes(command), given => answer = given);
        Until(() => answer is not null);
        return answer!.Value;
    }

    public ReadAnswer Ask(SimulatedNode node, string query = "sum")
    {
        ReadAnswer? answer = null;
        Group.Read(node.Id, Encoding.UTF8.GetBytes(query), ReadConsistency.Stale, given => answer = given);
        Until(() => answer is not null);
        return answer!.Value;
    }

    public long SumOf(SimulatedNode node) => Tally.SumIn(Ask(node).Result);

    /// <summary>Waits until a node is back as a voter with a new disk.</summary>
    public void UntilReplaced(SimulatedNode node) =>
        Until(() => node.Id.Incarnation > 0 && Group.Leader is { Core: { } leader } && leader.Membership.IsVoter(node.Id) && node.Core?.LastApplied == leader.Log.LastIndex);
}
