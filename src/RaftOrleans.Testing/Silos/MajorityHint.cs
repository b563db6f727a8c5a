namespace RaftOrleans.Testing;

/// <summary>Adds to the timeout of a grain call that the silos have no majority, which Orleans cannot know.</summary>
internal sealed class MajorityHint(SiloMembership membership) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context) =>
        ProcessCalls.IsOfApplication(context) ? InvokeAsync(context) : context.Invoke();

    private async Task InvokeAsync(IOutgoingGrainCallContext call)
    {
        try
        {
            await call.Invoke();
        }
        catch (TimeoutException late)
            when (late.GetType() == typeof(TimeoutException) && membership.LackOfMajority is { } lack && !late.Message.Contains(lack))
        {
            throw new TimeoutException($"{late.Message}\n{lack}", late);
        }
    }
}
