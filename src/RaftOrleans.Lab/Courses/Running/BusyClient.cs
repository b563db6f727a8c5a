namespace RaftOrleans.Lab;

/// <summary>Keeps a group busy with one command after another. It demands nothing: any of its commands may be lost.</summary>
internal sealed class BusyClient(CourseRun run)
{
    private static readonly TimeSpan FirstLook = TimeSpan.FromMilliseconds(12);
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(380);
    private static readonly TimeSpan PauseWithoutLeader = TimeSpan.FromMilliseconds(100);

    private bool _isStopped;

    public void Stop() => _isStopped = true;

    /// <summary>Sends the next command now, and the further ones as events of the world.</summary>
    public void Send()
    {
        if (_isStopped)
        {
            return;
        }

        string command = run.Commands.Next();
        if (run.Nodes.Select(node => node.Offer(command)).OfType<Acceptance>().ToArray() is [.., var accepted])
        {
            run.World.After(FirstLook, () => Look(accepted));
        }
        else
        {
            run.World.After(PauseWithoutLeader, Send);
        }
    }

    private void Look(Acceptance accepted)
    {
        TimeSpan waited = run.World.Now - accepted.Time;
        if (run.Sequence.Length >= accepted.Position || waited >= Timeout)
        {
            Send();
        }
        else
        {
            run.World.After(waited, () => Look(accepted));
        }
    }
}
