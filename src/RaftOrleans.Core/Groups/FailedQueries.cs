namespace RaftOrleans.Core;

/// <summary>Turns the failure of a query into an exception, so that no caller takes the query to the next node.</summary>
internal static class FailedQueries
{
    /// <exception cref="LabException"><see cref="LabFailure.Invalid"/> if the state machine threw.</exception>
    public static ReadAnswer OrThrow(this ReadAnswer answer) => answer.Outcome == ReadOutcome.Failed
        ? throw new LabException(LabFailure.Invalid, $"the query has failed in the state machine: {System.Text.Encoding.UTF8.GetString(answer.Result.Span)}")
        : answer;
}
