using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace RaftOrleans.Rehearsal;

/// <summary>A range of grain states whose random content follows from their numbers. No grain is activated for them.</summary>
internal sealed class Ballast(IServiceProvider services, string[] range)
{
    /// <summary>As JSON, such a state has 1 KB.</summary>
    private const int StateBytes = 768;

    private const int Callers = 128;

    /// <summary>The states of one order, which must not run into the timeout of an answer.</summary>
    private const int Step = 10_000;

    private readonly IGrainStorage _storage = services.GetRequiredKeyedService<IGrainStorage>("Default");

    /// <summary>In the driver: lets the silos share the work for all states.</summary>
    public static async Task<T[]> AskAsync<T>(Cluster cluster, Question question, int states)
    {
        Silo[] silos = cluster.Up;
        List<T> answers = [];
        foreach (int[] firsts in Enumerable.Range(0, (states + Step - 1) / Step).Select(static step => step * Step).Chunk(silos.Length))
        {
            answers.AddRange(await Task.WhenAll(firsts.Zip(silos, (first, silo) => silo.AskAsync<T>(question, $"{first}", $"{Math.Min(first + Step, states)}"))));
            if (answers.Count % 30 == 0)
            {
                Cluster.Log($"{question}: {answers.Count * Step:N0} states");
            }
        }

        return [.. answers];
    }

    /// <summary>In the driver: reads all states.</summary>
    public static async Task VerifyAsync(Cluster cluster, int states, Findings findings) =>
        findings.Add((await AskAsync<int>(cluster, Question.Verify, states)).Sum() is > 0 and int different ? [$"{different:N0} states differ."] : []);

    public Task FillAsync() => ForEachAsync((grain, content) => _storage.WriteStateAsync("ballast", grain, new GrainState<byte[]>(content)));

    public async Task<int> CountDifferentAsync()
    {
        int different = 0;
        await ForEachAsync(async (grain, content) =>
        {
            GrainState<byte[]> state = new([]);
            await _storage.ReadStateAsync("ballast", grain, state);
            Interlocked.Add(ref different, state.State.AsSpan().SequenceEqual(content) ? 0 : 1);
        });
        return different;
    }

    private Task ForEachAsync(Func<GrainId, byte[], Task> call) =>
        Parallel.ForAsync(int.Parse(range[0]), int.Parse(range[1]), new ParallelOptions { MaxDegreeOfParallelism = Callers }, async (number, _) =>
        {
            byte[] content = new byte[StateBytes];
            new Random(number).NextBytes(content);

            // Keys in ascending order would spare the engine its compactions.
            await call(GrainId.Create("ballast", $"{new Guid(content.AsSpan(0, 16)):N}-{number}"), content);
        });
}
