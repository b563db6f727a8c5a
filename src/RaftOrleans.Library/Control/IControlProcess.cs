namespace RaftOrleans.Library;

/// <summary>The surroundings of one activation of a <see cref="GroupControl"/>: its clock, its store, the silos and the nodes.</summary>
/// <remarks>A call that fails or times out throws a <see cref="LabException"/>, and may still take effect later.</remarks>
internal interface IControlProcess
{
    TimeProvider Time { get; }

    /// <summary>Whether each node belongs to one silo, which has its disk.</summary>
    bool HasHomes { get; }

    IReadOnlyList<string> ActiveSilos { get; }

    /// <summary>The active silos that take new nodes, as far as this silo knows.</summary>
    Task<HostList> FindHostsAsync();

    Task<bool> IsInMaintenanceAsync();

    /// <summary>A random number above 0.</summary>
    long NewIdentity();

    /// <summary>Replaces the stored record, or deletes it if it has no group. A failure ends the activation, and so does a write by another one.</summary>
    Task StoreAsync(GroupRecord record);

    /// <summary>Ends the activation if another one has written the record.</summary>
    Task VerifyRecordAsync();

    /// <returns>The present name of the silo that has the disk of a node; null if that is unknown.</returns>
    Task<string?> FindDiskAsync(NodeId node);

    /// <summary>Deletes the disk of a former member.</summary>
    /// <returns>False if its silo is not there.</returns>
    Task<bool> DropDiskAsync(FormerMember former);

    /// <returns>Null if the node does not answer in time.</returns>
    Task<NodeStatus?> GetStatusAsync(NodeId node);

    /// <summary>Activates the nodes whose silos are there.</summary>
    /// <returns>Whether they have answered.</returns>
    Task<bool> WakeNodesAsync();

    /// <summary>Starts the process of a node from its disk, unless it runs.</summary>
    Task StartAsync(NodeId node);

    /// <summary>Makes a node ask which incarnation it is, unless it is at least this one. A new incarnation starts with an empty disk.</summary>
    Task RenewAsync(NodeId node);

    /// <summary>Completes when the leader has answered, whatever it says.</summary>
    Task RequestAsync(NodeId leader, LeaderRequest request);

    void Log(Urgency urgency, string message);

    /// <summary>Logs a replacement that is done.</summary>
    /// <param name="reason">Null for a copy that differed.</param>
    void LogReplaced(RepairReason? reason, string message) => Log(Urgency.Information, message);
}

/// <summary>The level of a line in the log.</summary>
internal enum Urgency
{
    Debug,

    Information,

    Warning,

    /// <summary>An exception that no fault explains.</summary>
    Error,
}
