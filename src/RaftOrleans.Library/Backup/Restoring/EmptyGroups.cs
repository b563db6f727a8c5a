using System.Text;

namespace RaftOrleans.Library;

/// <summary>Tells a group that a restore may overwrite from one with data. The library writes to new groups by itself, so the log does not tell.</summary>
internal static class EmptyGroups
{
    /// <summary>A larger state is not loaded to look at it.</summary>
    private const long MaxBytes = 2 << 20;

    /// <summary>Whether the state is that of a new state machine. Locks do not count, because they end with a restore anyway.</summary>
    public static bool IsEmpty(GroupImage image, Func<IStateMachine> create) =>
        (image.Snapshot?.EstimatedBytes ?? 0) <= MaxBytes && image.Replay(create(), isChecked: false).Machine switch
        {
            LockMachine => true,
            DocumentStore store => store.Documents.All(static document => Encoding.UTF8.GetString(document.Key) is StorageSpread.CountName or StorageSpread.MarkName),
            var machine => BytesOf(machine).SequenceEqual(BytesOf(create())),
        };

    /// <remarks>The snapshot of a typed state also has its quota and the words of its commands. Its parts do not.</remarks>
    private static byte[] BytesOf(IStateMachine machine)
    {
        using MemoryStream bytes = new();
        if (machine is IComparableStateMachine parts)
        {
            parts.WriteParts(_ => bytes);
        }
        else
        {
            machine.WriteSnapshot(bytes);
        }

        return bytes.ToArray();
    }
}
