namespace RaftOrleans.Grains;

/// <summary>Receives what happens to a node.</summary>
internal interface INodeReporter
{
    /// <param name="trace">The steps, by the node's clock. The list is used again afterwards.</param>
    /// <param name="now">The right time.</param>
    void Report(List<TraceEvent> trace, TimeSpan now);
}
