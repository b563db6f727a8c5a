using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>Answers the reads of a node's own callers. Raft has confirmed the index of each, which the state must reach first.</summary>
internal sealed class ReadAnswerer(INodeInside node, StateLender lender, SafetyRules rules)
{
    private readonly List<PendingRead> _confirmedReads = []; // the earliest deadline first

    /// <summary>The answers since the node's last output.</summary>
    public List<(long, ReadAnswer)> Answers { get; } = [];

    public TimeSpan FirstDeadline => _confirmedReads.Count > 0 ? _confirmedReads[0].Deadline : TimeSpan.MaxValue;

    /// <summary>Inserts a read by its deadline, because the leader may answer requests out of order.</summary>
    public void AddConfirmed(PendingRead read)
    {
        int place = _confirmedReads.Count;
        while (place > 0 && _confirmedReads[place - 1].Deadline > read.Deadline)
        {
            place--;
        }

        _confirmedReads.Insert(place, read);
    }

    public void AnswerReads()
    {
        if (_confirmedReads.Count == 0)
        {
            return;
        }

        foreach (PendingRead read in _confirmedReads)
        {
            if (rules.MayAnswerRead(read.Index, node.LastApplied))
            {
                AnswerFromOwnState(read);
            }
        }

        _confirmedReads.RemoveAll(read => rules.MayAnswerRead(read.Index, node.LastApplied));
    }

    /// <summary>A read whose entry is committed no longer depends on other nodes, so it waits without a timeout.</summary>
    public void QueueConfirmedReads()
    {
        int kept = 0;
        for (int i = 0; i < _confirmedReads.Count; i++)
        {
            PendingRead read = _confirmedReads[i];
            if (read.Index <= node.CommitIndex)
            {
                QueueQuery(read);
            }
            else
            {
                _confirmedReads[kept++] = read;
            }
        }

        _confirmedReads.RemoveRange(kept, _confirmedReads.Count - kept);
    }

    public void AnswerFromOwnState(PendingRead read)
    {
        if (lender.IsOn)
        {
            QueueQuery(read);
        }
        else
        {
            AnswerRead(read.Number, node.State.Query(read.Query));
        }
    }

    public void AnswerRead(long read, QueryResult result)
    {
        if (result.Failure is { } failure)
        {
            node.Trace(TraceKind.ReadRefused, reason: $"the state machine threw {failure}");
            Answers.Add((read, new ReadAnswer(ReadOutcome.Failed, node.LastApplied, Encoding.UTF8.GetBytes(failure), node.Leader)));
        }
        else
        {
            Answers.Add((read, new ReadAnswer(ReadOutcome.Answered, node.LastApplied, result.Answer, node.Leader)));
        }
    }

    public void Refuse(PendingRead read, ReadOutcome outcome, TraceReason reason)
    {
        node.Trace(TraceKind.ReadRefused, reason: reason);
        Answers.Add((read.Number, new ReadAnswer(outcome, 0, default, node.Leader)));
    }

    public void GiveUpLate()
    {
        while (FirstDeadline <= node.Now && _confirmedReads is [var read, ..])
        {
            _confirmedReads.RemoveAt(0);
            Refuse(read, ReadOutcome.TimedOut, $"index {read.Index} is not applied yet");
        }
    }

    private void QueueQuery(PendingRead read)
    {
        if (!lender.TryQueue(new WaitingQuery(read.Number, read.Query, read.Index)))
        {
            Refuse(read, ReadOutcome.TimedOut, "too many queries wait for the state machine");
        }
    }
}
