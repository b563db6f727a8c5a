using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>Gives the library's <see cref="NodeLifecycle{TAnswer}"/> the disk and process of a simulated founder.</summary>
internal sealed class SimulatedFounderSite(FounderCluster cluster, FounderMachine machine, SimulatedFounder founder)
    : INodeSurroundings<FoundingRecord>
{
    /// <summary>The member that the founding has chosen.</summary>
    public FoundingRecord? Record { get; set; }

    /// <summary>Null while it does not run.</summary>
    public SimulatedFounderNode? Node { get; private set; }

    public bool IsHeld => false;

    public void After(TimeSpan time, Action work) => founder.Process.After(time, work);

    public Task<FoundingRecord> AskControlAsync() => Task.FromResult(Record!);

    public NodeMember Adopt(FoundingRecord answer) => new(answer.Id, Identity: 0);

    public Task OpenAsync(Task diskIdle)
    {
        if (machine.Disk.Damaged == Record!.Id)
        {
            throw new StorageDamagedException("its snapshot cannot be read");
        }

        Node = new SimulatedFounderNode(cluster, machine, founder, Record);
        Node.Begin();
        return Task.CompletedTask;
    }

    public Task CloseAsync()
    {
        Node?.End();
        Node = null;
        return Task.CompletedTask;
    }

    public Func<Task> TakeEvidence() => static () => Task.CompletedTask;

    public Task RequestReplacementAsync() => founder.Founding.ReplaceAsync(Record!.Id, CancellationToken.None);

    /// <summary>No founder gives its state, so that these runs reach the renewal of a seat.</summary>
    public IRefillSite? NewRefillSite() => null;

    public Task OnReadyAsync() => Task.CompletedTask;

    public void OnFailed(NodeFailure failure) => OnDelayed(NodePhase.Failed, failure.Error);

    /// <summary>The lifecycle survives any exception, which must not hide a bug.</summary>
    public void OnDelayed(NodePhase phase, Exception error) =>
        cluster.Run.Require(error is StorageDamagedException, "no exception", error.ToString);
}
