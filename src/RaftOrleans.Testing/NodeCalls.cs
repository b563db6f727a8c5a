using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>Calls one node inside its silo. So the call is there before the test's next step, and its answer when that step ends.</summary>
internal sealed class NodeCalls(RaftTestGroup group, Func<IEnumerable<IServiceProvider>> silos)
{
    public Task<T> AskAsync<TReply, T>(NodeStatus node, Func<NodeServer, Task<TReply>> ask, Func<TReply, T> read)
    {
        NodeServer server = silos().Select(silo => silo.GetRequiredService<SiloNodes>().Find(group.Name, node.Id.WithoutIncarnation()))
            .FirstOrDefault(static found => found is not null)
            ?? throw new LabException(LabFailure.Unavailable, $"node {node.Id} of group '{group.Name}' is on no running silo");
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Turns.Post(_ => CallAsync().Ignore(), null);
        LimitAsync(node, answer).Ignore();
        return answer.Task;

        async Task CallAsync()
        {
            try
            {
                answer.TrySetResult(read(await ask(server)));
            }
            catch (Exception failure)
            {
                answer.TrySetException(failure);
            }
        }
    }

    /// <summary>Fails a call that a test awaits in vain. It does not while the test steps the group, however slowly.</summary>
    private async Task LimitAsync<T>(NodeStatus node, TaskCompletionSource<T> answer)
    {
        answer.Task.Ignore();
        long steps;
        do
        {
            steps = group.Steps.Taken;
            await ((Task)answer.Task).WaitAsync(group.Timeout, RunningClock.OfProcess)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!answer.Task.IsCompleted && steps != group.Steps.Taken);

        if (!answer.Task.IsCompleted)
        {
            answer.TrySetException(await group.TimeoutAsync($"an answer of {node.Id}", CancellationToken.None));
        }
    }
}
