using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>Refuses calls that cause a fault, unless the <see cref="FaultGate"/> is open. Calls that end a fault always pass.</content>
internal sealed partial class ControlGrain : IIncomingGrainCallFilter
{
    Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (FaultOf(context) is { } fault)
        {
            ServiceProvider.GetRequiredService<FaultGate>().Require(fault);
        }

        return context.Invoke();
    }

    private static string? FaultOf(IIncomingGrainCallContext call) => call.MethodName switch
    {
        nameof(Crash) => "crash a node",
        nameof(Pause) => "pause a node",
        nameof(Wipe) => "wipe a disk (raft replace repairs a node)",
        nameof(Partition) or nameof(PartitionInShape) => "partition a group",
        nameof(Cut) => "cut a link",
        nameof(Clog) when call.Request.GetArgument(3) is not true => "clog a link",
        nameof(SetLink) when !LinkFaults.None.Equals(call.Request.GetArgument(2)) => "disturb a link",
        nameof(SetDisk) when !DiskFaults.None.Equals(call.Request.GetArgument(1)) => "disturb a disk",
        nameof(SetClock) when !ClockFaults.None.Equals(call.Request.GetArgument(1)) => "change a clock",
        nameof(Slow) when !TimeSpan.Zero.Equals(call.Request.GetArgument(1)) => "slow a node down",
        _ => null,
    };
}
