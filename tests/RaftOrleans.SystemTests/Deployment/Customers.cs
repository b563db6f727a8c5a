using System.Collections.Concurrent;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>Plays the service and its callers: sends up to ten orders a second to the pods that are ready, and never retries one.</summary>
internal sealed class Customers
{
    public ConcurrentQueue<(string Order, Pod Pod)> Acknowledged { get; } = new();

    public ConcurrentQueue<string> Failed { get; } = new();

    public bool WereServedBy(Pod pod) => Acknowledged.Any(done => done.Pod == pod);

    public async Task AssertNoOrderIsLostAsync(IEnumerable<Pod> pods)
    {
        foreach (Pod pod in pods)
        {
            Assert.Empty(Acknowledged.Select(static done => done.Order).Except((await pod.Http.GetFromJsonAsync<string[]>("/orders"))!));
        }
    }

    public async Task OrderAsync(Func<IEnumerable<Pod>> pods, CancellationToken stop)
    {
        for (int number = 0; !stop.IsCancellationRequested; number++)
        {
            if (pods().Where(static pod => pod.IsReady).ToArray() is [_, ..] ready)
            {
                (string order, Pod pod) = ($"order-{number}", ready[number % ready.Length]);
                try
                {
                    using HttpResponseMessage response = await pod.Http.PutAsync($"/orders/{order}", content: null, stop);
                    response.EnsureSuccessStatusCode();
                    Acknowledged.Enqueue((order, pod));
                }
                catch (HttpRequestException failure)
                {
                    Failed.Enqueue($"{order} on {pod.Name}: {failure.Message}");
                }
                catch (OperationCanceledException)
                {
                    return;
                }
            }

            await Task.Delay(100, CancellationToken.None);
        }
    }
}
