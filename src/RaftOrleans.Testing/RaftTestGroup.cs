using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>One group of a <see cref="RaftTestCluster"/> or of <see cref="RaftTestSilos"/>.</summary>
/// <remarks>A method that waits throws a <see cref="TimeoutException"/> with the status of the nodes, the faults in force and the last events.</remarks>
public class RaftTestGroup
{
    /// <summary>A leader that is cut off never answers, so a request looks for the leader again after this time.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The first look gets this time at least, so that a very short timeout has a cause too.</summary>
    private static readonly TimeSpan FirstLookTimeout = TimeSpan.FromSeconds(5);

    private readonly Func<IEnumerable<IServiceProvider>> _silos;

    /// <param name="silos">Gives the silos that run and reach each other.</param>
    internal RaftTestGroup(Func<IEnumerable<IServiceProvider>> silos, string name) =>
        (_silos, Name, Control, Steps) = (silos, name, new RaftTestControl(this), new RaftTestSteps(this));

    /// <summary>The name of the group.</summary>
    public string Name { get; }

    /// <summary>Injects faults through the group's control grain.</summary>
    public RaftTestControl Control { get; }

    /// <summary>Holds the group, and moves it one event at a time.</summary>
    public RaftTestSteps Steps { get; }

    /// <summary>How long each method waits at most; default 30 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The nodes that followed the leader when <see cref="WaitForLeaderAsync"/> last returned.</summary>
    public IReadOnlyList<NodeStatus> Followers { get; private set; } = [];

    /// <summary>Null in a <see cref="RaftTestCluster"/>, whose silos always reach each other.</summary>
    internal FoundedCluster? Cluster { get; init; }

    /// <summary>Any silo may be killed, so each call looks for one that runs.</summary>
    internal IServiceProvider SiloServices => _silos().FirstOrDefault() ?? throw new InvalidOperationException(
        "no silo runs; start one with RaftTestSilos.RestartAsync or RaftTestCluster.Host.StartAdditionalSiloAsync");

    internal OrleansLab Lab => SiloServices.GetRequiredService<SiloLab>().Lab;

    /// <summary>It also reaches the silos behind a cut.</summary>
    private NodeCalls Calls => new(this, () => Cluster?.Running.Select(silo => Cluster[silo].Services) ?? _silos());

    private KeyValueClient Store => new(Lab, Control.Group);

    /// <summary>The status of every node.</summary>
    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellationToken = default) => Control.Group.GetStatusAsync(cancellationToken);

    /// <summary>Waits for a leader that reaches a majority, and that all members follow which it reaches.</summary>
    /// <param name="except">A node that does not count, such as the former leader.</param>
    public async Task<NodeStatus> WaitForLeaderAsync(NodeStatus? except = null, CancellationToken cancellationToken = default)
    {
        Leadership found = await UntilAsync(
            except is null ? "a leader" : $"a leader other than {except.Id}",
            async () => await FindLeaderAsync(needsAllNodes: true, cancellationToken) is { } one
                && one.Leader.Id != except?.Id ? one : null,
            cancellationToken);
        Followers = found.Followers;
        return found.Leader;
    }

    /// <summary>Waits until all running nodes have the same log, and have committed and applied all of it.</summary>
    public Task WaitForEqualLogsAsync(CancellationToken cancellationToken = default) => UntilAsync(
        "equal logs",
        async () =>
        {
            GroupStatus status = await GetStatusAsync(cancellationToken);
            bool isApplied = status.Nodes.All(static node => node.Health == NodeHealth.Running ? node.LastApplied == node.LastIndex : node.Health != NodeHealth.Unreachable);
            Finding equal = await new LogComparer(Control.Group, static node => node.ToString(), cancellationToken).CheckEqualAsync(status);
            return !equal.Holds ? throw new LabException(LabFailure.Unavailable, equal.Words) : isApplied ? status : null;
        },
        cancellationToken);

    /// <summary>Waits until the status of the group meets a condition.</summary>
    /// <param name="description">Names the condition after a timeout. The compiler sets it to the condition's code.</param>
    public Task<GroupStatus> WaitUntilAsync(
        Func<GroupStatus, bool> condition, [CallerArgumentExpression(nameof(condition))] string description = "", CancellationToken cancellationToken = default) =>
        UntilAsync(description, async () => await GetStatusAsync(cancellationToken) is var status && condition(status) ? status : null, cancellationToken);

    /// <summary>Sets a key to the JSON of a value, and waits until that is committed. It repeats the write if the leader changes.</summary>
    /// <exception cref="LabException">The group is not a key-value store, or rejects the key or the value.</exception>
    public Task SetAsync<T>(string key, T value, CancellationToken cancellationToken = default) => AskLeaderAsync(
        $"the commit of '{key}'",
        async leader =>
        {
            CommandOptions options = new() { Via = leader, Within = AttemptTimeout };
            KeyValueAnswer answer = await Store.SetAsync(key, JsonSerializer.Serialize(value), options, cancellationToken);
            bool isRejected = answer.Answer.Outcome is ProposalOutcome.Applied or ProposalOutcome.Refused;
            return answer.IsDone ? answer : throw new LabException(isRejected ? LabFailure.Invalid : LabFailure.Unavailable, answer.Describe());
        },
        cancellationToken);

    /// <summary>Reads a key linearizably. A missing key gives the default of the type.</summary>
    /// <exception cref="LabException">The group is not a key-value store.</exception>
    public async Task<T?> GetAsync<T>(string key, CancellationToken cancellationToken = default)
    {
        KeyValueRead read = await AskLeaderAsync(
            $"the value of '{key}'",
            async leader => await Store.GetAsync(key, via: leader, within: AttemptTimeout, cancellation: cancellationToken) is { IsAnswered: true } found ? found : null,
            cancellationToken);
        return read.Value is null ? default : JsonSerializer.Deserialize<T>(read.Value);
    }

    /// <summary>Sends one write to a chosen node, and never repeats it. Keep the task to continue while it is open.</summary>
    /// <returns>The node's answer, whatever it is. One that does not lead or does not run answers <c>NotLeader</c>.</returns>
    public Task<ProposalAnswer> SetOnAsync<T>(NodeStatus node, string key, T value)
    {
        ProposalBatch write = new([KeyValueCommand.Set(key, JsonSerializer.Serialize(value))]);
        return Calls.AskAsync(node, server => server.Inbox.Propose(write), static answer => NodeReplies.Of(answer.Replies)[0]);
    }

    /// <summary>The same for a read. The value of the result is JSON.</summary>
    public Task<KeyValueRead> GetOnAsync(NodeStatus node, string key, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        ReadOnlyMemory<byte> query = KeyValueQuery.Get(key);
        return Calls.AskAsync(
            node, server => server.Inbox.Read(query, consistency, TimeSpan.Zero, 0), reply => new KeyValueRead(key, NodeReplies.Of(reply).Read));
    }

    /// <summary>The same for a <see cref="TransferRequest"/> or a <see cref="MembershipRequest"/>.</summary>
    /// <exception cref="LabException">The request is invalid.</exception>
    public Task<ProposalAnswer> RequestOnAsync(NodeStatus node, LeaderRequest request) => request.Validate() is { } problem
        ? throw new LabException(LabFailure.Invalid, problem)
        : Calls.AskAsync(node, server => server.Inbox.Request(request), static reply => NodeReplies.Of([reply])[0]);

    /// <summary>Waits until each group that a silo registers is spread over the silos and has a leader.</summary>
    /// <exception cref="LabException">A group rejects its options.</exception>
    internal static async Task WaitForRegisteredAsync(IServiceProvider silo, Func<string, RaftTestGroup> groups, Wait wait)
    {
        foreach (RaftTestGroup group in silo.GetServices<GroupSpecification>().Select(one => groups(one.Name)))
        {
            await wait.ForAsync($"the creation of group '{group.Name}'", silo.GetRequiredService<StartStages>().WhenCreated(group.Name));
            await wait.ForAsync($"the nodes of group '{group.Name}'", group.WaitForWholeStatusAsync(wait.Token));
            await wait.ForAsync($"group '{group.Name}' to spread over the silos", group.WaitUntilSpreadAsync(wait.Token));
            await wait.ForAsync($"a leader of group '{group.Name}'", group.WaitForLeaderAsync(cancellationToken: wait.Token));
        }
    }

    /// <summary>Waits until the control has no node left to move. It may have placed them before its silo knew all others.</summary>
    internal Task WaitUntilSpreadAsync(CancellationToken cancellation) => UntilAsync(
        "its nodes to spread over the silos",
        async () => await GrainCall.Run(
            SiloServices.GetRequiredService<IGrainFactory>().GetControl(Name).Wake(), "the control", SiloServices.GetClock(), cancellation) ? this : null,
        cancellation);

    internal Task<GroupStatus> WaitForWholeStatusAsync(CancellationToken cancellation) =>
        UntilAsync("the status of all nodes", () => FindWholeStatusAsync(cancellation), cancellation);

    internal async Task<TimeoutException> TimeoutAsync(string what, CancellationToken cancellation) => new(
        $"Group '{Name}' waited {Timeout.TotalSeconds:0.###} s for {what}.\n"
        + (Cluster?.Membership.LackOfMajority is { } lack ? $"{lack}\n" : "")
        + (SiloServices.GetClock() is DrivenClock ? DrivenClock.Hint : "")
        + await GroupReport.WriteAsync(Lab, Name, cancellation));

    /// <returns>Null if a node is silent that no fault of the test explains: it is starting or moving, or the machine is busy.</returns>
    private async Task<GroupStatus?> FindWholeStatusAsync(CancellationToken cancellation)
    {
        GroupStatus status = await GetStatusAsync(cancellation);
        return status.Nodes.Any(IsLate) ? null : status;

        bool IsLate(NodeStatus node) => node.Health == NodeHealth.Unreachable && node.Disk == DiskFaults.None && node.StepTime == TimeSpan.Zero
            && (node.Silo is null || _silos().Any(silo => silo.GetRequiredService<ILocalSiloDetails>().Name == node.Silo));
    }

    private Task<T> AskLeaderAsync<T>(string what, Func<NodeId, Task<T?>> ask, CancellationToken cancellation)
        where T : class =>
        UntilAsync(
            what,
            async () => await FindLeaderAsync(needsAllNodes: false, cancellation) is { } found ? await ask(found.Leader.Id) : null,
            cancellation);

    private async Task<Leadership?> FindLeaderAsync(bool needsAllNodes, CancellationToken cancellation)
    {
        if (Cluster is { Network.HasFaults: true })
        {
            // The control itself may be behind a cut.
            Task<NetworkStatus> asking = Control.Group.GetNetworkAsync(cancellation);
            await ((Task)asking).WaitAsync(AttemptTimeout, RunningClock.OfProcess, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            asking.Ignore();
            return await StatusPastCuts.FindLeaderAsync(Cluster, Name, asking.IsCompletedSuccessfully ? await asking : new([]));
        }

        GroupStatus? status = needsAllNodes ? await FindWholeStatusAsync(cancellation) : await GetStatusAsync(cancellation);
        return status is null ? null : Leadership.Of(status, await Control.Group.GetNetworkAsync(cancellation));
    }

    private async Task<T> UntilAsync<T>(string what, Func<Task<T?>> find, CancellationToken cancellation)
        where T : class
    {
        T? found = null;
        string reason = ": the group does not answer";
        TimeProvider clock = RunningClock.OfProcess;
        long start = clock.GetTimestamp();
        TimeSpan firstLook = Timeout > FirstLookTimeout ? Timeout : FirstLookTimeout;
        for (TimeSpan left = firstLook; left > TimeSpan.Zero; left = Timeout - clock.GetElapsedTime(start))
        {
            // Raft's own timeouts may be longer than the test's, or follow a clock that stands still.
            Task<bool> look = IsFoundAsync();
            Task limited = look.WaitAsync(TimeSpan.FromMilliseconds(Math.Min(left.TotalMilliseconds, int.MaxValue)), clock, cancellation);
            await limited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (look.IsCompleted && await look)
            {
                return found!;
            }

            look.Ignore();
            await Task.Delay(Wait.PollInterval, cancellation);
        }

        throw await TimeoutAsync(what + reason, cancellation);

        async Task<bool> IsFoundAsync()
        {
            try
            {
                (found, reason) = (await find(), "");
            }
            catch (LabException failure) when (failure.Reason is LabFailure.NotFound or LabFailure.Unavailable or LabFailure.TimedOut)
            {
                // The group is still being created, or has just lost a node or a silo.
                reason = $": {failure.Message}";
            }

            return found is not null;
        }
    }
}
