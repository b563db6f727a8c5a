namespace RaftOrleans.Library;

/// <summary>Loads the state of an application's machine beside the running ones, and gives up before the memory ends.</summary>
internal static class StateTrial
{
    /// <summary>A typed state is measured whenever its commands add up to this part of the memory.</summary>
    private const int Portions = 32;

    /// <param name="room">The memory for the state, beside the image.</param>
    /// <returns>The state if it fits; otherwise what it would probably need.</returns>
    public static (ReplicatedState? State, StateWeight? Guess) Load(GroupImage image, IStateMachine machine, long room, bool isChecked)
    {
        (long first, long log) = (image.Snapshot?.Length ?? 0, image.Entries.Sum(static entry => (long)entry.Command.Length));
        if (machine is not (IHasStandby and IHasQuota typed))
        {
            return first + log > room ? (null, new StateWeight(first + log, first + log)) : (image.Replay(machine, isChecked), null);
        }

        if (QuotaPolicy.MemoryOf(new StateUse(first, null), isTyped: true) is var least && least > room)
        {
            return (null, new StateWeight(least, first));
        }

        (long applied, long measured) = (0, 0);
        StateWeight? guess = null;
        ReplicatedState? state = image.Replay(machine, isChecked, MayFit);
        return (state, guess);

        bool MayFit(LogEntry entry)
        {
            if (applied - measured > room / Portions && machine is not IPreviewsLog { Objection: not null })
            {
                measured = applied;
                machine.WriteSnapshot(Stream.Null);
                if (typed.Use is var use && QuotaPolicy.MemoryOf(use, isTyped: true) > room)
                {
                    // The rest of the log probably adds as much for each byte as its start.
                    long bytes = use.Bytes + (long)((double)Math.Max(0, use.Bytes - first) * (log - applied) / applied);
                    guess = new StateWeight(bytes * QuotaPolicy.WeightOf(use, isTyped: true), bytes);
                    return false;
                }
            }

            applied += entry.Command.Length;
            return true;
        }
    }
}
