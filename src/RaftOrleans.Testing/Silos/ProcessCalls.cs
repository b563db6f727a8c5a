namespace RaftOrleans.Testing;

/// <summary>Holds the application's grain calls while their silo is paused, and leaves those of a killed silo unanswered.</summary>
/// <remarks>Grains are held anyway. This is for hosted services. A test's own call through a killed silo fails instead.</remarks>
internal sealed class ProcessCalls(SiloProcess process) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context) => IsOfApplication(context) ? InvokeAsync(context) : context.Invoke();

    public static bool IsOfApplication(IOutgoingGrainCallContext call) =>
        !call.IsRaftCall() && !OrleansCode.Declares(call.Request.GetInterfaceType());

    private async Task InvokeAsync(IOutgoingGrainCallContext call)
    {
        try
        {
            await process.Resumed;
            await call.Invoke();
        }
        finally
        {
            await process.Resumed;
            if (process.IsKilledCaller)
            {
                await new TaskCompletionSource().Task;
            }
        }
    }
}
