namespace RaftOrleans.Simulation;

/// <summary>What the nodes of a group have spent.</summary>
/// <param name="Terms">The highest term.</param>
/// <param name="Bytes">The bytes of commands and of snapshots in the messages.</param>
/// <param name="Refusals">Appends that did not fit a follower's log or term.</param>
/// <param name="FailedTransfers">Transfers of the leadership that a fault has asked for in vain.</param>
internal readonly record struct GroupCosts(long Terms, long Messages, long Bytes, long Refusals, long FailedTransfers)
{
    public static GroupCosts operator +(GroupCosts one, GroupCosts other) => new(
        one.Terms + other.Terms,
        one.Messages + other.Messages,
        one.Bytes + other.Bytes,
        one.Refusals + other.Refusals,
        one.FailedTransfers + other.FailedTransfers);

    /// <summary>These costs and those of one more step of a node.</summary>
    public GroupCosts After(RaftNode node, NodeOutput output)
    {
        (long bytes, long refusals) = (Bytes, Refusals);
        foreach (Message message in output.Messages)
        {
            switch (message)
            {
                case AppendEntries append:
                    foreach (LogEntry entry in append.Entries.Span)
                    {
                        bytes += entry.Command.Length;
                    }

                    break;
                case InstallSnapshot piece:
                    bytes += piece.Data.Length;
                    break;
                case AppendEntriesReply { IsSuccess: false }:
                    refusals++;
                    break;
            }
        }

        return new GroupCosts(Math.Max(Terms, node.Term), Messages + output.Messages.Count, bytes, refusals, FailedTransfers);
    }
}
