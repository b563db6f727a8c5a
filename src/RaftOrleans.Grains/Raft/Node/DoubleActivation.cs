using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The injected fault of a node that runs twice. Its first process continues until the disk refuses one of its writes.</summary>
internal sealed class DoubleActivation(NodeProcess first)
{
    /// <summary>How often the second activation tries to open the disk while the first one writes.</summary>
    private const int MaxOpenings = 20;

    private static readonly TimeSpan FenceTimeout = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _fenced = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The process that does not know of the second one.</summary>
    public NodeProcess First => first;

    /// <summary>Whether a write has failed because another activation has opened the disk.</summary>
    public static bool IsFence(Exception error) => error is InconsistentStateException or StorageTakenException;

    /// <param name="failed">Gets the failures of the second process once it has opened the disk.</param>
    /// <exception cref="LabException">The disk cannot be opened.</exception>
    public static async Task<NodeProcess> OpenSecondAsync(
        NodeEnvironment environment, Func<INodeStorage> newStorage, Action<NodeProcess, Exception, bool> failed)
    {
        for (int opening = 1; ; opening++)
        {
            Exception? failure = null;
            bool isOpen = false;
            NodeProcess second = new(environment, newStorage(), (process, error, isDisk) =>
            {
                failure = error;
                if (isOpen)
                {
                    failed(process, error, isDisk);
                }
                else
                {
                    process.End();
                }
            });
            await second.StartAsync(Task.CompletedTask);
            if (failure is null)
            {
                isOpen = true;
                return second;
            }

            if (!IsFence(failure) || opening == MaxOpenings)
            {
                string what = $"a second activation of node {environment.Id} cannot open its disk";
                throw new LabException(LabFailure.Unavailable, Diagnostic.Because(what, failure.Message), failure);
            }
        }
    }

    /// <summary>Makes the first process write. A leader would stay quiet until it gets a command.</summary>
    /// <returns>Whether the fence has stopped it.</returns>
    public async Task<bool> ProvokeFenceAsync(TimeProvider time)
    {
        first.Input(
            "campaign of the first activation",
            static (core, now) =>
            {
                core.StepDown(now);
                core.Campaign(isForced: true, now);
            });
        return await _fenced.Task.EndsWithinAsync(FenceTimeout, time);
    }

    public void OnFenced() => _fenced.TrySetResult();
}
