namespace RaftOrleans.Verification;

/// <summary>The rules of reads (dissertation, sections 6.4 and 6.4.1).</summary>
internal sealed class ReadChecks(AuditedNode node)
{
    /// <summary>The order in which it has sent its requests for a read index.</summary>
    private readonly Dictionary<long, int> _requests = [];

    /// <summary>The requests for a read index that it has taken as leader.</summary>
    private readonly Dictionary<(NodeId From, long Request), Arrival> _asked = [];

    /// <summary>The place of the latest request that has had a reply; 0 for none.</summary>
    private int _answered;

    public void Took()
    {
        if (node.Taken is ReadIndexReply reply && (reply.IsGranted || reply.ReadIndex > 0))
        {
            _answered = Math.Max(_answered, _requests.GetValueOrDefault(reply.Request));
        }
        else if (node.Taken is ReadIndexRequest request && node.Leadership is { HasLed: true })
        {
            // A reply may be to any copy of the request, so the first one counts.
            _asked.TryAdd((request.From, request.Request), Arrive(request.MayUseLease));
        }
    }

    public void Sent(ReadIndexRequest request) => _requests.TryAdd(request.Request, _requests.Count + 1);

    public void Sent(ReadIndexReply reply)
    {
        if (!reply.IsGranted)
        {
            return;
        }

        if (!_asked.TryGetValue((reply.To, reply.Request), out Arrival arrival))
        {
            node.Report("read round", $"{node.Id} has not led when {reply.To} asked for a read index", $"it sends {reply}");
            return;
        }

        // The request shows that the follower was still in this term after its read began.
        bool areEnough = node.Quorums.MeetElections(
            arrival.Node.Log.Membership, (node.Id, reply.To), static (voter, pair) => voter == pair.Id || voter == pair.To);
        if (!areEnough)
        {
            CheckRound(arrival, $"it grants {reply.To} a read index");
        }
    }

    /// <returns>The check of the answer.</returns>
    public Action<ReadAnswer> Begin(ReadRequest request)
    {
        if (request.Consistency is not (ReadConsistency.Linearizable or ReadConsistency.Lease))
        {
            return answer => CheckState(request, answer);
        }

        Arrival arrival = Arrive(request.Consistency == ReadConsistency.Lease);
        return answer =>
        {
            Check(arrival, answer);
            CheckState(request, answer);
        };
    }

    private Arrival Arrive(bool mayUseLease)
    {
        LeaderChecks? leader = node.Leadership;
        bool isLease = mayUseLease && node.Options is { Leases: true, LeaderStickiness: true };
        long round = leader?.Round + 1 ?? 0;
        if (isLease && leader is { HasTransferred: false })
        {
            round = leader.FirstRoundAfter(
                node.Machine.Now - (node.Options.Promise / node.Options.LeaseDriftBound) - TimeSpan.FromTicks(1));
        }

        return new Arrival(node.After, leader, round, _requests.Count, node.Group.Committed, isLease);
    }

    private void CheckState(in ReadRequest request, in ReadAnswer answer)
    {
        if (answer.Outcome != ReadOutcome.Answered)
        {
            return;
        }

        if (answer.Index > node.After.Commit || (request.Consistency == ReadConsistency.Session && answer.Index < request.MinIndex))
        {
            node.Report(
                "read index",
                $"{node.Id} has committed entry {node.After.Commit}, and a read asks for entry {request.MinIndex} or later",
                $"it answers as of entry {answer.Index}");
        }
        else if (node.Group.StateOf(node.Id, answer.Index)?.Query(request.Query, answer.Index) is { } expected
            && !expected.Span.SequenceEqual(answer.Result.Span))
        {
            node.Report("state", $"the log up to entry {answer.Index} gives a read one result", $"{node.Id} answers it with another");
        }
    }

    private void Check(Arrival arrival, ReadAnswer answer)
    {
        if (answer.Outcome != ReadOutcome.Answered)
        {
            return;
        }

        if (answer.Index < arrival.Committed && (!arrival.IsLease || node.Group.TrustsLeases))
        {
            node.Report(
                "read index",
                $"entry {arrival.Committed} was committed before a read began",
                $"{node.Id} answers it as of entry {answer.Index}");
        }

        if (arrival.Leadership != node.Leadership || _answered > arrival.Requests)
        {
            return;
        }

        if (arrival.Node.Role != Role.Leader)
        {
            node.Report("read round", $"no leader has answered a request that {node.Id} sent after a read began", "it answers the read");
        }
        else
        {
            CheckRound(arrival, "it answers the read");
        }
    }

    private void CheckRound(in Arrival arrival, string deed)
    {
        if (arrival.Leadership is { } leader && arrival.Node.Log.Configured == leader.Log.Configured && !leader.IsConfirmed(arrival.Round))
        {
            string since = arrival.IsLease ? "within its lease" : "after a read began";
            node.Report("read round", $"no {node.Quorums.Noun} has acknowledged a message that {node.Id} sent {since}", deed);
        }
    }

    /// <summary>What was true when a read arrived.</summary>
    /// <param name="Round">The first round that can confirm it.</param>
    private readonly record struct Arrival(
        AuditedState Node, LeaderChecks? Leadership, long Round, int Requests, long Committed, bool IsLease);
}
