namespace RaftOrleans.Library;

/// <summary>One group, put together from what the silos report about its nodes.</summary>
internal sealed class SurveyedGroup
{
    private const string UnknownSilo = "(unknown)";

    private readonly List<(string Silo, NodeReport Node)> _nodes;
    private readonly NodeReport? _leader;
    private readonly KeeperRules _rules;

    /// <summary>The memberships that may count after the loss of the leader.</summary>
    private readonly Membership[] _possible;

    /// <summary>Only a leader reports the membership before one that is not committed.</summary>
    private readonly bool _knowsAllMembers;
    private readonly bool _isConnected;
    private readonly List<string> _problems = [];

    /// <param name="nodes">The reports of its nodes, members or not.</param>
    public SurveyedGroup(string name, List<(string Silo, NodeReport Node)> nodes, ClusterView cluster, string? storedMachine)
    {
        (Name, _nodes, _rules, Hosts) = (name, nodes, cluster.Rules, new GroupHosts(cluster, this));
        NodeReport[] running = [.. nodes.Select(static one => one.Node).Where(static node => node is { IsRunning: true, Membership.IsEmpty: false })];
        NodeReport? leader = running.Where(static node => node.Followers is not null).MaxBy(static node => node.Term);

        // A leader that is cut off does not know of the later term yet.
        _leader = leader is null || running.Any(node => node.Term > leader.Term && leader.Membership!.IsVoter(node.Id)) ? null : leader;
        NodeReport? informed = _leader ?? running.MaxBy(static node => node.MembershipIndex);
        (Membership, MembershipIndex) = (informed?.Membership ?? Membership.None, informed?.MembershipIndex ?? 0);
        Machine = informed?.Machine ?? nodes.Select(static one => one.Node.Machine).OfType<string>().FirstOrDefault(storedMachine);
        _possible = _leader?.EarlierMembership is { IsEmpty: false } earlier ? [Membership, earlier] : [Membership];
        _knowsAllMembers = _leader is not null || informed is { IsSettled: true };
        Members = [.. _possible.SelectMany(static members => members.All).Distinct().Select(member => Describe(member, cluster))];
        HasMajority = GroupMembers.IsMajority(Membership, Members.Where(static member => member.Runs).Select(static member => member.Id));
        _isConnected = FindProblems(cluster);
        LossesSurvived = _leader is not null && _isConnected ? CountLosses() : 0;
    }

    public string Name { get; }

    /// <summary>Its state machine; null if that is unknown.</summary>
    public string? Machine { get; }

    public GroupHosts Hosts { get; }

    /// <summary>None if no node runs.</summary>
    public Membership Membership { get; }

    public long MembershipIndex { get; }

    public IReadOnlyList<MemberView> Members { get; }

    /// <summary>The members with the silos that the keeper waits for. No record names the silo of a founder that was lost before a survey had seen it.</summary>
    public IEnumerable<MemberView> Placed => Members
        .Select(member => member.Silo is null && Name == ClusterView.Founders ? member with { Silo = UnknownSilo, State = MemberState.Away } : member)
        .Where(static member => member.Silo is not null);

    public int Voters => Members.Count(static member => member.Votes);

    /// <summary>Its voters, or its nodes if none runs.</summary>
    public int Size => Voters > 0 ? Voters : _nodes.Select(static one => one.Node.GroupSize).Append(_nodes.Count).Max();

    /// <summary>Whether it is withdrawn and all nodes of its record have reported. That shows its silos without a membership.</summary>
    public bool IsParked => Hosts.IsWithdrawn && _nodes.Exists(one => one.Node.GroupSize == _nodes.Count);

    public int Quorum => SafetyRules.Standard.Quorum(Voters);

    public long StateBytes => _nodes.Select(static one => one.Node.StateBytes).DefaultIfEmpty().Max();

    /// <inheritdoc cref="NodeReport.HasFaults"/>
    public bool HasFaults => _nodes.Exists(static one => one.Node.HasFaults);

    public NodeId Leader => _leader?.Id ?? NodeId.None;

    public bool IsAsleep => _leader is { IsAsleep: true };

    public bool HasMajority { get; }

    public int LossesSurvived { get; }

    /// <summary>Whether it has a leader that can change the membership.</summary>
    public bool IsSettled => _leader is { IsSettled: true };

    /// <summary>Whether it has a leader, and all its voters are current and reach each other.</summary>
    public bool IsComplete => IsCompleteWithout(static _ => false);

    /// <summary>Whether a leader and a majority have the recent entries.</summary>
    public bool IsHeldByMajority => IsSettled && !CopiesDiffer && GroupMembers.IsMajority(
        Membership, Members.Where(static member => member.State == MemberState.Current).Select(static member => member.Id));

    public bool CopiesDiffer => _nodes.Exists(static one => one.Node.CopiesDiffer);

    /// <summary>A silo with several voters, without which the others are no majority; or null.</summary>
    public string? CrowdedSilo => Voters < 3 ? null : FindCrowded(static member => member.Silo);

    /// <summary>The silo of each of its nodes that has reported, member or not.</summary>
    public IEnumerable<string> Reporters => _nodes.Select(static one => one.Silo);

    /// <summary>What it lacks; null if nothing.</summary>
    /// <param name="mustSurviveLoss">Whether the cluster has three or more silos.</param>
    public string? Trouble(bool mustSurviveLoss) => _problems.Count > 0 ? string.Join("; ", _problems.Distinct(StringComparer.Ordinal))
        : LossesSurvived > 0 || !mustSurviveLoss ? null
        : !IsSettled ? "its members are changing"
        : Voters < 3 ? $"it has {Plural.Of(Voters, "voter")}, and needs 3 to survive the loss of a silo"
        : $"it does not survive the loss of silo '{CrowdedSilo}', which has several of its nodes";

    /// <inheritdoc cref="IsComplete"/>
    public bool IsCompleteWithout(Func<string?, bool> isLeftOut) => _leader is not null && _isConnected
        && Members.All(member => !member.Votes || _rules.CountsAsCopy(member.State) || isLeftOut(member.Silo));

    /// <summary>Whether the group has a member on a silo, may have one there, or has not finished removing it.</summary>
    public bool MayNeed(string silo) => (!IsSettled && Reporters.Contains(silo, StringComparer.Ordinal))
        || (!IsParked && (!_knowsAllMembers || Members.Any(member => member.Silo is null || member.HasSuccessor || member.Silo == silo)));

    /// <summary>Whether the other members are a majority that has the recent entries.</summary>
    public bool CanSpare(MemberView member) =>
        GroupMembers.IsMajority(Membership, Members.Where(other => other != member && other.State == MemberState.Current).Select(static other => other.Id));

    /// <summary>Whether the group survives the loss of any silo once a member is on another one, and all have caught up and vote.</summary>
    public bool SurvivesLossWith(MemberView moved, string target) => FindCrowded(member => member == moved ? target : member.Silo) is null;

    /// <summary>Whether some members are a majority in each membership that may count.</summary>
    public bool IsMajority(IEnumerable<MemberView> some) =>
        Array.TrueForAll(_possible, members => GroupMembers.IsMajority(members, some.Select(static member => member.Id)));

    /// <summary>Whether the voters on all other silos are no majority.</summary>
    public bool DependsOn(string? silo) => SpareVotersWithout(silo) < 0;

    /// <summary>Whether the group can lose a silo now, but not once a member has moved there.</summary>
    public bool WouldDependOn(string target, MemberView moved) => moved.Votes && SpareVotersWithout(target) == 0;

    /// <summary>Whether the group cannot lose the silo of a member now, but can once that member has left.</summary>
    public bool WouldFreeSiloOf(MemberView moved) => SpareVotersWithout(moved.Silo) == -1;

    private int SpareVotersWithout(string? silo) =>
        Members.Count(member => member.Votes && member.Silo != silo) - Quorum;

    /// <summary>The silo with the most voters, if the others are no majority; or null.</summary>
    private string? FindCrowded(Func<MemberView, string?> siloOf)
    {
        (string fullest, int nodes) = Members.Where(static member => member.Votes).CountBy(member => siloOf(member) ?? "").MaxBy(static silo => silo.Value);
        return Voters - nodes < Quorum ? fullest : null;
    }

    /// <summary>How many silos can be lost, the fullest first, with a majority of copies left in each set of voters.</summary>
    private int CountLosses() => _possible.SelectMany(SafetyRules.Standard.DecidingSets).Min(voters =>
    {
        List<MemberView> copies = [.. Members.Where(member => voters.Contains(member.Id) && _rules.CountsAsCopy(member.State))];
        int losses = -1;
        for (; copies.Count >= SafetyRules.Standard.Quorum(voters.Length); losses++)
        {
            MemberView fullest = copies.MaxBy(one => copies.Count(other => _rules.AreLostTogether(one, other)))!;
            copies.RemoveAll(other => _rules.AreLostTogether(fullest, other));
        }

        return Math.Max(losses, 0);
    });

    private MemberView Describe(NodeId id, ClusterView cluster)
    {
        bool votes = Array.Exists(_possible, members => members.IsVoter(id) || members.Joining.Contains(id));
        FollowerReport? known = _leader?.Followers!.FirstOrDefault(follower => follower.Id == id);

        // A silo that the number has left may still report an earlier incarnation. A later one is about to replace this member.
        (string? silo, NodeReport? node) = _nodes.Where(one => one.Node.Id.Number == id.Number && one.Node.Id.Incarnation >= id.Incarnation)
            .OrderByDescending(one => (one.Node.Id == id, one.Node.Id.Incarnation, one.Node.IsRunning))
            .FirstOrDefault();
        silo ??= known?.Silo ?? (Name == ClusterView.Founders ? cluster.Keeper.Roster.Seats.GetValueOrDefault(id.ToString()) : null);
        MemberState state = node switch
        {
            null => silo is not null && !cluster.HasAnswered(silo) ? MemberState.Away : MemberState.Down,
            { Stop: NodeStop.DiskLost } => MemberState.DiskLost,
            _ when !node.IsRunning || node.Id != id => MemberState.Down,
            _ when known is { HasForgotten: true } => MemberState.Forgot,
            _ => (node.IsBehind && _leader is not null) || known is { IsBehind: true } || Membership.Joining.Contains(id) ? MemberState.Behind : MemberState.Current,
        };
        return new MemberView(id, silo, votes, state)
        {
            Problem = node?.Problem,
            Refill = node?.Refill,
            IsCurrentToLeader = known is { IsBehind: false, HasForgotten: false },
            HasSuccessor = node is not null && node.Id != id,
            ShownSilo = silo ?? _nodes.SelectMany(static one => one.Node.Homes)
                .FirstOrDefault(home => home.Id == id && home.Silo is not null && !cluster.HasAnswered(home.Silo))?.Silo,
        };
    }

    /// <returns>Null if no silo of a missing voter is known to be away.</returns>
    private string? FindSilosToStart()
    {
        IGrouping<string?, MemberView>[] away = [.. Members.Where(static member => member is { Votes: true, IsAway: true })
            .GroupBy(static member => member.ShownSilo)];
        bool isOneEnough = Array.TrueForAll(away, silo => IsMajority([.. Members.Where(static member => member.Runs), .. silo]));
        string names = string.Join(isOneEnough ? " or " : " and ", away.Select(static silo => $"'{silo.Key}'"));
        return away.Length == 0 ? null : $"start silo {names}";
    }

    /// <returns>Whether the voters reach each other.</returns>
    private bool FindProblems(ClusterView cluster)
    {
        if (Hosts.IsWithdrawn)
        {
            _problems.Add($"it keeps its data and does not serve, because too few running silos have the state machine '{Machine}';"
                + " start its silos with a build that has it, or delete the group");
            return false;
        }

        if (_leader is null)
        {
            _problems.Add(HasMajority ? "its nodes are electing a leader"
                : Members.Count > 0 ? "it has no majority"
                : _nodes.Exists(static one => one.Node.IsRunning) ? "none of its running nodes has its data"
                : "none of its nodes runs");
        }

        _problems.AddRange(Members.Where(static member => member.Votes).Select(static member => member.Trouble).OfType<string>());
        if (!HasMajority && FindSilosToStart() is { } remedy)
        {
            _problems.Add(remedy);
        }

        if (Members.Count == 0)
        {
            _problems.AddRange(_nodes.Where(static one => one.Node.Problem is not null).Select(static one => $"{one.Node.Id} on silo '{one.Silo}': {one.Node.Problem}"));
        }

        int before = _problems.Count;
        if (HasFaults)
        {
            _problems.Add("faults are injected into it");
        }

        string[] silos = [.. Members.Where(static member => member is { Votes: true, Runs: true }).Select(static member => member.Silo!)];
        _problems.AddRange(from one in silos from other in silos where cluster.CannotReach(one, other) select $"silo '{one}' cannot reach silo '{other}'");
        return _problems.Count == before;
    }
}

/// <summary>One member of a group.</summary>
/// <param name="Silo">Null if that is unknown.</param>
/// <param name="Votes">Whether it votes, or will once it has caught up.</param>
internal sealed record MemberView(NodeId Id, string? Silo, bool Votes, MemberState State)
{
    /// <summary>See <see cref="NodeReport.Problem"/>.</summary>
    public string? Problem { get; init; }

    /// <inheritdoc cref="NodeStatus.Refill"/>
    public Refill? Refill { get; init; }

    /// <summary>Whether the leader hears it and knows that it has the recent entries.</summary>
    public bool IsCurrentToLeader { get; init; }

    /// <summary>Whether only a later incarnation has reported. <see cref="Silo"/> is then that one's, and the member may be on any other.</summary>
    public bool HasSuccessor { get; init; }

    /// <summary>
    /// <see cref="Silo"/>, or else a silent silo on which a follower believes it to be. A follower may have missed a move, so no decision rests on this.
    /// </summary>
    public string? ShownSilo { get; init; }

    public bool Runs => State is MemberState.Current or MemberState.Behind or MemberState.Forgot;

    public bool IsAway => State == MemberState.Away || ShownSilo != Silo;

    /// <summary>What is wrong with it, in words; null if nothing.</summary>
    public string? Trouble => State == MemberState.Current && Problem is null ? null : $"{Id}{(ShownSilo is null ? "" : $" on silo '{ShownSilo}'")} " + State switch
    {
        MemberState.Current => $"reports: {Problem}",
        MemberState.Behind => "is catching up" + (Refill is not null ? $", and has {Refill}" : Problem is not null ? $", but {Problem}" : ""),
        MemberState.Forgot => "has forgotten entries that it had acknowledged",
        MemberState.DiskLost => "has lost its disk",
        _ when IsAway => "is away with its silo",
        _ => Problem is null ? "does not run" : $"does not run: {Problem}",
    };
}

internal enum MemberState
{
    /// <summary>It runs and has the recent entries.</summary>
    Current,

    Behind,

    /// <summary>See <see cref="PeerStatus.HasForgotten"/>.</summary>
    Forgot,

    /// <summary>See <see cref="NodeStop.DiskLost"/>.</summary>
    DiskLost,

    /// <summary>It is starting, or has stopped for another reason.</summary>
    Down,

    /// <summary>Its silo does not answer.</summary>
    Away,
}
