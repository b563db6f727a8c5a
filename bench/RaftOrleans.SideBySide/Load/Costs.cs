namespace RaftOrleans.SideBySide;

/// <summary>What all processes of a system do for one call. These counts depend far less on other load than times do.</summary>
internal sealed record Costs(double AllocatedBytes, double Syncs, double Sends, double ThreadSwitches)
{
    /// <summary>Takes a round of its own, because counting slows the system calls down.</summary>
    public static async Task<Costs> CountAsync(Contender system, Job job)
    {
        int[] threads = system.FindThreads();
        using KernelCounter syncs = new(threads, ["syscalls/sys_enter_fsync", "syscalls/sys_enter_fdatasync"]);
        using KernelCounter sends = new(threads, ["sock/sock_send_length"]);

        // Only threads that block count. Idle threads of the pool also yield to each other, as often as the machine has time for it.
        using KernelCounter switches = new(threads, ["sched/sched_switch"], filter: "prev_state & 3");
        await system.RunAsync(job with { Seconds = Round.LeadInSeconds });
        Costs before = await ReadTotalsAsync();
        long calls = (await system.RunAsync(job)).Calls;
        Costs after = await ReadTotalsAsync();
        return new Costs(
            (after.AllocatedBytes - before.AllocatedBytes) / calls,
            (after.Syncs - before.Syncs) / calls,
            (after.Sends - before.Sends) / calls,
            (after.ThreadSwitches - before.ThreadSwitches) / calls);

        async Task<Costs> ReadTotalsAsync() => new(await system.CountAllocatedBytesAsync(), syncs.Read(), sends.Read(), switches.Read());
    }
}
