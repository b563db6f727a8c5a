namespace RaftOrleans.Lab;

/// <summary>What the clients of a run have done.</summary>
/// <param name="start">When they began.</param>
internal sealed class MaelstromHistory(RealTimeEvents events, TimeSpan start)
{
    private readonly Dictionary<(long Client, long Call), string> _servers = [];

    public List<Operation> Operations { get; } = [];

    /// <summary>The node that last did what a client asked for: the leader, in most systems.</summary>
    public string? LastServer { get; private set; }

    /// <summary>The nodes that have answered, by client and time of the call.</summary>
    public IReadOnlyDictionary<(long Client, long Call), string> Servers => _servers;

    /// <summary>When the clients began.</summary>
    public TimeSpan Start => start;

    /// <summary>The time since the clients began.</summary>
    public TimeSpan Now => events.Now - start;

    /// <summary>The time for an operation.</summary>
    public long Microseconds => (long)Now.TotalMicroseconds;

    /// <summary>Adds an operation that is over for its client.</summary>
    /// <param name="server">The node that has answered; null if none has.</param>
    public void Add(Operation operation, string? server = null)
    {
        Operations.Add(operation);
        if (server is not null)
        {
            _servers[(operation.Client, operation.Call)] = server;
            LastServer = operation.Outcome == OperationOutcome.Ok ? server : LastServer;
        }
    }
}
