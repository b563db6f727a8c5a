using System.Collections.Concurrent;

namespace RaftOrleans.SystemTests.Rollouts;

/// <summary>Keeps accounts of each kind busy, with several callers for each.</summary>
internal sealed class Payers : IAsyncDisposable
{
    private const int CallersPerAccount = 3;

    private readonly CancellationTokenSource _stop = new();
    private readonly RolloutCluster _cluster;
    private readonly Task _callers;

    public Payers(RolloutCluster cluster)
    {
        _cluster = cluster;
        _callers = Task.WhenAll(Accounts.SelectMany(static account => Enumerable.Repeat(account, CallersPerAccount)).Select(PayAsync));
    }

    public static string[] Kinds { get; } = ["Plain", "Logged", "Folded", "Transactional"];

    /// <summary>Most are plain, because only these carry their state along when they migrate.</summary>
    public AccountHistory[] Accounts { get; } =
    [
        .. Kinds.SelectMany(static kind =>
            Enumerable.Range(0, kind == "Plain" ? 10 : 2).Select(number => new AccountHistory($"{kind}/{number}"))),
    ];

    public ConcurrentQueue<string> Failures { get; } = new();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _callers;
        _stop.Dispose();
    }

    private async Task PayAsync(AccountHistory account)
    {
        while (!_stop.IsCancellationRequested)
        {
            AccountHistory.Call call = account.Begin();
            if (await TryPayAsync(account, call) is { } failure)
            {
                account.Fail(call, failure);
                Failures.Enqueue($"{account.Path.Split('/')[0]} {failure}");

                // Calls that fail at once would take the cores from a silo that starts.
                await Task.Delay(500, CancellationToken.None);
            }
        }
    }

    /// <returns>The failure, or null.</returns>
    private async Task<string?> TryPayAsync(AccountHistory account, AccountHistory.Call call)
    {
        try
        {
            using HttpResponseMessage answer = await _cluster.Http.PostAsync(_cluster.Route(account.Path), content: null, _stop.Token);
            if (!answer.IsSuccessStatusCode)
            {
                return await answer.Content.ReadAsStringAsync(_stop.Token);
            }

            account.Acknowledge(call, (await answer.Content.ReadFromJsonAsync<Receipt>(_stop.Token))!);
            return null;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return $"{failure.GetType().Name}: {failure.Message}";
        }
    }
}
