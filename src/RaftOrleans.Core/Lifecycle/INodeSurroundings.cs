namespace RaftOrleans.Core;

/// <summary>One member of a group.</summary>
/// <param name="Identity">That of its group, which changes when the group is restored or created again.</param>
internal sealed record NodeMember(NodeId Id, long Identity);

/// <summary>The timer, control, disk and process of a node. A node grain supplies them, and so do a founder and the search.</summary>
/// <typeparam name="TAnswer">What the control says about the node.</typeparam>
internal interface INodeSurroundings<TAnswer>
{
    /// <summary>Whether a user has crashed the node, so that it must not start by itself.</summary>
    bool IsHeld { get; }

    /// <summary>Runs work in a later turn of the node.</summary>
    void After(TimeSpan time, Action work);

    Task<TAnswer> AskControlAsync();

    /// <summary>Prepares for the member that a current answer names.</summary>
    /// <returns>Null if the node does not belong here.</returns>
    NodeMember? Adopt(TAnswer answer);

    /// <summary>Opens the disk and starts a process, which reports its own failure to the lifecycle.</summary>
    /// <param name="diskIdle">Completes when nothing else uses the disk.</param>
    Task OpenAsync(Task diskIdle);

    /// <summary>Ends the process, if there is one.</summary>
    /// <returns>Completes when it no longer uses the disk.</returns>
    Task CloseAsync();

    /// <summary>Saves the applied state of the process that is about to end.</summary>
    /// <returns>What writes that and the disk as evidence. It may be repeated.</returns>
    Func<Task> TakeEvidence();

    Task RequestReplacementAsync();

    /// <returns>Null if the node cannot get its state from another member.</returns>
    IRefillSite? NewRefillSite();

    /// <summary>The node runs, or is held after it has learned what it is.</summary>
    Task OnReadyAsync();

    /// <summary>The process has ended by itself. With <see cref="NodeVerdict.Leave"/>, the surroundings end their activation.</summary>
    void OnFailed(NodeFailure failure);

    /// <summary>A step has failed, and the lifecycle will repeat it.</summary>
    void OnDelayed(NodePhase phase, Exception error);
}
