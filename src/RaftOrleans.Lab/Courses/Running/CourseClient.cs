namespace RaftOrleans.Lab;

/// <summary>Offers one command until enough nodes have applied it, or fails the test. It ignores their replies.</summary>
internal sealed class CourseClient
{
    private static readonly TimeSpan OfferingTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TimePerOffer = TimeSpan.FromSeconds(2);

    private readonly CourseRun _run;
    private readonly int _copies;
    private readonly bool _retries;
    private readonly TimeSpan _lastOffer;
    private Acceptance? _accepted;
    private int _offers;

    /// <param name="copies">How many nodes must apply the command.</param>
    /// <param name="retries">Whether it offers the command again if a leader has not succeeded with it.</param>
    public CourseClient(CourseRun run, int copies, bool retries)
    {
        (_run, _copies, _retries) = (run, copies, retries);
        _lastOffer = run.World.Now + OfferingTime;
        Command = run.Commands.Next();
    }

    public string Command { get; }

    /// <summary>The offer that has succeeded, or null.</summary>
    public Acceptance? Success { get; private set; }

    /// <summary>The nodes that must apply the command, in words.</summary>
    public string Goal => _copies == _run.Nodes.Count ? "all nodes" : $"at least {Plural.Of(_copies, "node")}";

    /// <summary>Takes its next step now, and the further ones as events of the world.</summary>
    public void Act()
    {
        TimeSpan now = _run.World.Now;
        if (_accepted is not null && _run.Nodes.Count(_accepted.IsAppliedBy) >= _copies)
        {
            Success = _accepted;
            return;
        }

        if (_accepted is null || now >= _accepted.Time + TimePerOffer)
        {
            if (now >= _lastOffer || (_accepted is not null && !_retries))
            {
                _run.Break(Disappointment());
                return;
            }

            Offer();
        }

        _run.World.After(CourseRun.PollInterval, Act);
    }

    private void Offer()
    {
        // Real clients, too, keep asking the node that has served them before.
        foreach (CourseNode deposed in _run.Nodes.Where(static node => node.IsReachable && node.IsDeposed))
        {
            deposed.Offer(Command);
        }

        // A leader may not know yet that it has a successor. A client that always chose the same one could never succeed.
        CourseNode[] leaders = [.. _run.Nodes.Where(static node => node.IsReachable && node.Leads)];
        if (leaders.Length > 0)
        {
            _accepted = (leaders.FirstOrDefault(leader => leader != _accepted?.Leader) ?? leaders[0]).Offer(Command);
            _offers++;
        }
    }

    private BrokenExpectation Disappointment()
    {
        string applied = $"{CourseWords.Quote(Command)} is applied by {Goal}";
        string inAll = $"{applied} within {CourseWords.Time(OfferingTime)}";
        if (_accepted is null)
        {
            return new(inAll, "no connected node became a leader that could accept it");
        }

        if (!_retries)
        {
            return _run.Unapplied($"{applied} within {CourseWords.Time(TimePerOffer)} after a leader has accepted it", _accepted);
        }

        BrokenExpectation broken = _run.Unapplied(inAll, _accepted);
        return _offers == 1 ? broken : broken with { Found = $"all {_offers} attempts failed. In the last one, {broken.Found}" };
    }
}
