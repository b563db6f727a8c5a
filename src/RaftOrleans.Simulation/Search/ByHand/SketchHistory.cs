namespace RaftOrleans.Simulation;

/// <summary>The clients of a sketch. Each makes one call, and waits for its answer to the end.</summary>
internal sealed class SketchHistory(SimulatedGroup group)
{
    private const long MaxCheckSteps = 100_000;

    private static readonly TimeSpan SessionLifetime = TimeSpan.FromMinutes(10);

    private readonly List<Operation> _operations = [];
    private readonly Dictionary<(int Session, long Sequence), int> _repeated = [];

    /// <summary>
    /// By the number of its move in the sketch: the number of a session in the group, and that of its move in the result.
    /// </summary>
    private readonly Dictionary<int, (long Number, int Move)> _sessions = [];
    private long _time;

    public bool IsNotLinearizable() =>
        LinearizabilityChecker.Check(new OperationHistory(_operations), new LinearizabilityOptions { MaxSteps = MaxCheckSteps }).Verdict
            == LinearizabilityVerdict.NotLinearizable;

    /// <param name="number">The number that the move has in the result.</param>
    public Move Open(Move.OpenSession move, int number)
    {
        group.OpenSession(NodeId.Of(move.Node), new SessionOptions(SessionLifetime), answer =>
        {
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                _sessions[move.Id] = (SessionOptions.NumberIn(answer), number);
            }
        });
        return move;
    }

    /// <returns>The call as it was made. One whose session is not open goes without it.</returns>
    public Move Make(Move.Call call)
    {
        (NodeId node, Operation asked) = (NodeId.Of(call.Node), call.Operation);
        (long session, int opening) = _sessions.GetValueOrDefault(call.Session);
        int slot = _operations.Count;
        if (session == 0 || _repeated.TryAdd((opening, call.Sequence), slot))
        {
            _operations.Add(asked with { Client = slot, Call = ++_time });
        }

        if (asked.Function == OperationFunction.Read)
        {
            group.Read(node, KeyValueQuery.Get(asked.Key), call.Consistency, answer => End(slot, new KeyValueRead(asked.Key, answer)));
            return call;
        }

        ReadOnlyMemory<byte> command = KeyValueClient.CommandOf(asked.Function, asked.Key, asked.Value, asked.From);
        if (session == 0)
        {
            group.Propose(node, command, answer => End(slot, answer, isRepeated: false));
        }
        else
        {
            slot = _repeated[(opening, call.Sequence)];
            group.ProposeOnce(node, new SessionCommand(session, call.Sequence, 1, command), answer => End(slot, answer, isRepeated: true));
        }

        return call with { Session = opening };
    }

    private void End(int slot, KeyValueRead read) =>
        End(slot, read.IsAnswered ? OperationOutcome.Ok : OperationOutcome.Fail, read.IsAnswered ? read.Value : null);

    /// <param name="isRepeated">Whether another attempt may succeed, so that a refusal says nothing.</param>
    private void End(int slot, ProposalAnswer answer, bool isRepeated)
    {
        if (answer.Outcome == ProposalOutcome.Applied)
        {
            bool isCas = _operations[slot].Function == OperationFunction.Cas;
            bool hasSwapped = isCas && KeyValueResult.Parse(answer.Result).Status == KeyValueStatus.Ok;
            End(slot, OperationOutcome.Ok, !isCas ? null : hasSwapped ? "true" : "false");
        }
        else if (answer.Outcome != ProposalOutcome.Unknown && !isRepeated)
        {
            End(slot, OperationOutcome.Fail, null);
        }
    }

    private void End(int slot, OperationOutcome outcome, string? output)
    {
        if (_operations[slot].Outcome != OperationOutcome.Ok)
        {
            _operations[slot] = _operations[slot] with { Outcome = outcome, Output = output, Return = ++_time };
        }
    }
}
