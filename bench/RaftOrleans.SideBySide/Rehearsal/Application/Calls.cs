using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Rehearsal;

/// <summary>The calls of the application. Only <see cref="InsistAsync"/> retries.</summary>
internal sealed class Calls(IServiceProvider services, int groups)
{
    private const int Grains = 500;

    private readonly IGrainFactory _grains = services.GetRequiredService<IGrainFactory>();

    public bool HasGroups => groups > 0;

    public static string GroupName(int number) => $"counter-{number}";

    public string ChooseKey(CallKind kind) => kind switch
    {
        CallKind.Command => GroupName(Random.Shared.Next(groups)),
        CallKind.Write => $"{Random.Shared.Next(Grains)}",
        _ => $"{Random.Shared.Next(Grains)}/{Guid.NewGuid():N}",
    };

    public async Task<long> IncrementAsync(CallKind kind, string key)
    {
        if (kind is CallKind.Reminder)
        {
            await Grain(key).AddReminderAsync(key);
            return 1;
        }

        return await (kind is CallKind.Command ? Group(key).SendAsync(new Increment()) : Grain(key).IncrementAsync());
    }

    public async Task<long> ReadAsync(CallKind kind, string key) => kind switch
    {
        CallKind.Command => await Group(key).AskAsync(new GetCount()),
        CallKind.Write => await Grain(key).GetCountAsync(),
        _ => await Grain(key).HasReminderAsync(key) ? 1 : 0,
    };

    /// <inheritdoc cref="Question.Insist"/>
    public Task<long[]> InsistAsync() => Task.WhenAll(Enumerable.Range(0, groups).Select(async number =>
    {
        while (true)
        {
            try
            {
                return await IncrementAsync(CallKind.Command, GroupName(number));
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                // The next attempt follows at once.
            }
        }
    }));

    private IRaftGroup<Counter> Group(string key) => services.GetRequiredKeyedService<IRaftGroup<Counter>>(key);

    private ICounterGrain Grain(string key) => _grains.GetGrain<ICounterGrain>(key.Split('/')[0]);
}
