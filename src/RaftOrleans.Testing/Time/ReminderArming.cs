namespace RaftOrleans.Testing;

/// <summary>Orleans arms a reminder in the turn after its registration. A clock that jumps before that turn would skip the tick.</summary>
internal sealed class ReminderArming : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        context.Grain is IReminderService ? AnswerInNextTurnAsync(context) : context.Invoke();

    private static async Task AnswerInNextTurnAsync(IIncomingGrainCallContext context)
    {
        await context.Invoke();
        await Task.Yield();
    }
}
