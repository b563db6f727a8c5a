namespace RaftOrleans.Lab;

/// <summary>Tells a history that is not linearizable as two facts that conflict.</summary>
internal static class HistoryWords
{
    /// <summary>The violation at the answer that no order explains, although a checker finds it later.</summary>
    /// <param name="byHand">The number of the client that stands for users, if there is one.</param>
    public static Violation ViolationOf(LinearizabilityViolation conflict, long? byHand = null)
    {
        Operation blocked = conflict.Blocked;
        return new Violation(
            SafetyProperty.Linearizability,
            TimeOf(conflict),
            $"in every order that explains the earlier answers, {conflict.Key} is then {conflict.EndValue}",
            Answer(blocked, blocked.Client == byHand ? "a user" : $"client {blocked.Client}"));
    }

    /// <summary>The moment of the answer that no order explains.</summary>
    public static TimeSpan TimeOf(LinearizabilityViolation conflict) => new(conflict.Blocked.Return ?? conflict.Blocked.Call);

    private static string Answer(Operation operation, string who) => operation switch
    {
        { Function: OperationFunction.Read } => $"{who} read {operation.Key} and got {operation.Output ?? "absent"}",
        { Function: OperationFunction.Cas, Output: "false" } => $"{who} was told that {operation.Key} was not {operation.From ?? "absent"}",
        { Function: OperationFunction.Cas } => $"{who} was told that {operation.Key} was {operation.From ?? "absent"}",
        _ => $"{who} was told that {operation.Key} was written",
    };
}
