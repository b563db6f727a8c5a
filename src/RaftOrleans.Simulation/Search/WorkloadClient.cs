using System.Globalization;

namespace RaftOrleans.Simulation;

/// <summary>
/// A client that does one operation after the other and records what it saw. In a session it repeats a write until it knows the outcome;
/// else it records an unknown outcome.
/// </summary>
internal sealed class WorkloadClient(World world, SimulatedGroup group, SearchPlan plan, long number, List<Operation> history)
    : SearchClient(world, group, plan, number)
{
    private long _lastValue;

    /// <summary>The latest operation, without its outcome.</summary>
    private Operation _question = null!;

    protected override void Operate(long operation)
    {
        int key = Random.NextInt32(Plan.Keys);
        bool isList = Plan.Sessions > 0 && Random.Chance(0.3);
        string name = string.Create(CultureInfo.InvariantCulture, $"{(isList ? "list" : "")}k{key}");
        Operation read = new() { Client = Number, Function = OperationFunction.Read, Key = name, Call = World.Now.Ticks, Outcome = OperationOutcome.Info };
        _question = Random.Chance(Plan.Reads) ? read : AnyWrite(read, operation, isList);
        if (_question.Function == OperationFunction.Read)
        {
            Read(operation, KeyValueQuery.Get(name));
        }
        else
        {
            Propose(operation, KeyValueClient.CommandOf(_question.Function, _question.Key, _question.Value, _question.From));
        }
    }

    protected override void OnSilence(long operation) => Complete(operation, OperationOutcome.Info, null);

    private Operation AnyWrite(Operation asked, long operation, bool isList)
    {
        string value = string.Create(CultureInfo.InvariantCulture, $"{(Number * 1_000_000) + operation}");
        return Random.NextInt32(8) switch
        {
            // A list shows whether something was appended twice.
            > 0 when isList => asked with { Function = OperationFunction.Append, Value = value },
            0 => asked with { Function = OperationFunction.Delete },
            1 or 2 => asked with { Function = OperationFunction.Cas, Value = value, From = _lastValue.ToString(CultureInfo.InvariantCulture) },
            _ => asked with { Function = OperationFunction.Write, Value = value },
        };
    }

    protected override void OnRead(long operation, ReadAnswer answer)
    {
        if (answer.Outcome != ReadOutcome.Answered)
        {
            Complete(operation, OperationOutcome.Fail, null);
            return;
        }

        string? value = KeyValueResult.Parse(answer.Result) is { Status: KeyValueStatus.Ok } result ? result.Value : null;
        if (IsLast(operation) && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out long last))
        {
            _lastValue = last;
        }

        Complete(operation, OperationOutcome.Ok, value);
    }

    protected override void OnAnswer(long operation, OperationOutcome outcome, ProposalAnswer answer)
    {
        bool isCas = outcome == OperationOutcome.Ok && _question.Function == OperationFunction.Cas;
        Complete(operation, outcome, !isCas ? null : KeyValueResult.Parse(answer.Result).Status == KeyValueStatus.Ok ? "true" : "false");
    }

    private void Complete(long operation, OperationOutcome outcome, string? output)
    {
        bool isOk = outcome == OperationOutcome.Ok;
        bool isRead = _question.Function == OperationFunction.Read;
        if (!TryEnd(operation, isOk && isRead, isOk && !isRead))
        {
            return;
        }

        history.Add(_question with { Return = outcome == OperationOutcome.Info ? null : World.Now.Ticks, Outcome = outcome, Output = output });
        Think();
    }
}
