using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Storage;

namespace RaftOrleans.Rehearsal;

/// <summary>An application with transfers in Orleans transactions, a lock and a typed group. It uses only the public API, and the defaults of RaftOrleans.</summary>
internal sealed class BankProgram(IServiceProvider services)
{
    public const string Verb = "--bank";
    public const int Tellers = 3;

    private const int AccountsPerTeller = 8;

    /// <summary>As JSON, such a state has 100 KB.</summary>
    private const int StateBytes = 75_000;

    private readonly IGrainFactory _grains = services.GetRequiredService<IGrainFactory>();
    private readonly IRaftGroup<Counter> _counter = services.GetRequiredKeyedService<IRaftGroup<Counter>>("counter");
    private readonly IGrainStorage _storage = services.GetRequiredKeyedService<IGrainStorage>("Default");
    private long _transfers;
    private long _commands;
    private long _token;

    public static async Task<int> RunAsync(string[] settings)
    {
        WorkerPipes pipes = new();
        HostApplicationBuilder builder =
            Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { Args = settings, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(static console => console.TimestampFormat = "HH:mm:ss.fff ");
        builder.AddRaftSilo();
        builder.UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault().UseTransactions());

        // By default, a transaction that was in flight at the backup blocks its accounts for a minute.
        builder.Services.Configure<TransactionalStateOptions>(static transactions => transactions.RemoteTransactionPingFrequency = TimeSpan.FromSeconds(1));
        builder.Services.AddRaftLocks().AddRaftGroup<Counter>("counter");
        using IHost host = builder.Build();
        await host.StartAsync();
        await await Task.WhenAny(pipes.ServeAsync<BankOrder>(new BankProgram(host.Services).AnswerAsync), host.WaitForShutdownAsync());
        return 0;
    }

    private static long[] Memory()
    {
        using Process process = Process.GetCurrentProcess();
        long[] bytes = [process.WorkingSet64, process.PeakWorkingSet64];

        // Linux then forgets the peak.
        File.WriteAllText("/proc/self/clear_refs", "5");
        return bytes;
    }

    private static byte[] StateOf(int number)
    {
        byte[] bytes = new byte[StateBytes];
        new Random(number).NextBytes(bytes);
        return bytes;
    }

    private static Task ForStatesAsync(string megabytes, Func<int, GrainId, Task> call) =>
        Parallel.ForAsync(0, 10 * int.Parse(megabytes), new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
            await call(number, GrainId.Create("ballast", $"{number}")));

    /// <summary>Repeats a call for ever. A failure is normal while silos are killed.</summary>
    private static async Task RepeatAsync(int pauseMilliseconds, Func<Task> call)
    {
        while (true)
        {
            await call().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(pauseMilliseconds);
        }
    }

    private async Task<object> AnswerAsync(BankOrder order) => order.Question switch
    {
        BankQuestion.IsReady => await CheckAsync(RaftHealthChecks.Ready),
        BankQuestion.IsHealthy => await CheckAsync(RaftHealthChecks.Cluster),
        BankQuestion.StartLoad => StartLoad(int.Parse(order.Argument)),
        BankQuestion.Acknowledged => new Acknowledged(_transfers, _commands, _token),
        BankQuestion.Fill => await FillAsync(order.Argument),
        BankQuestion.Verify => await VerifyAsync(order.Argument),
        BankQuestion.Save => await SaveAsync(order.Argument),
        BankQuestion.Restore => (await services.GetRequiredService<IRaftBackup>().RestoreAsync(order.Argument)).Restored.Count,
        BankQuestion.Audit => await AuditAsync(),
        BankQuestion.Memory => Memory(),
        _ => throw new ArgumentOutOfRangeException(nameof(order)),
    };

    private async Task<bool> CheckAsync(string name) =>
        (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == name)).Status == HealthStatus.Healthy;

    private bool StartLoad(int teller)
    {
        RepeatAsync(10, async () => _transfers = await TransferAsync(teller)).Ignore();
        RepeatAsync(100, async () => _commands = await _counter.SendAsync(new Increment())).Ignore();
        RepeatAsync(100, async () => _token = await TakeLockAsync()).Ignore();
        return true;
    }

    /// <summary>Moves money between two accounts of a teller, and counts that in a third one.</summary>
    private async Task<long> TransferAsync(int teller)
    {
        (long count, int amount, int from) = (0, Random.Shared.Next(1, 1_000), Random.Shared.Next(AccountsPerTeller));
        await services.GetRequiredService<ITransactionClient>().RunTransaction(TransactionOption.Create, async () =>
        {
            await Account(teller, from).AddAsync(-amount);
            await Account(teller, (from + 1 + (amount % (AccountsPerTeller - 1))) % AccountsPerTeller).AddAsync(amount);
            count = await Account(teller, AccountsPerTeller).AddAsync(1);
        });
        return count;
    }

    private async Task<long> TakeLockAsync()
    {
        await using IRaftLockHandle held = await services.GetRequiredService<IRaftLocks>().AcquireAsync("job");
        return held.Token;
    }

    private async Task<Audit> AuditAsync()
    {
        long[][] balances = await Task.WhenAll(Enumerable.Range(0, Tellers).Select(teller =>
            Task.WhenAll(Enumerable.Range(0, AccountsPerTeller + 1).Select(number => Account(teller, number).GetBalanceAsync()))));
        return new Audit(balances.Sum(static own => Math.Abs(own[..^1].Sum())), [.. balances.Select(static own => own[^1])],
            await _counter.AskAsync(new GetCount()), await TakeLockAsync());
    }

    private async Task<bool> FillAsync(string megabytes)
    {
        await ForStatesAsync(megabytes, (number, grain) => _storage.WriteStateAsync("ballast", grain, new GrainState<byte[]>(StateOf(number))));
        return true;
    }

    private async Task<int> VerifyAsync(string megabytes)
    {
        int different = 0;
        await ForStatesAsync(megabytes, async (number, grain) =>
        {
            GrainState<byte[]> state = new([]);
            await _storage.ReadStateAsync("ballast", grain, state);
            Interlocked.Add(ref different, state.State.AsSpan().SequenceEqual(StateOf(number)) ? 0 : 1);
        });
        return different;
    }

    private async Task<double> SaveAsync(string path)
    {
        (GrainState<byte[]> state, GrainId grain, double longest) = (new([]), GrainId.Create("probe", Guid.NewGuid().ToString("N")), 0);
        await _storage.WriteStateAsync("probe", grain, state);
        Task saving = services.GetRequiredService<IRaftBackup>().SaveAsync(path);
        while (!saving.IsCompleted)
        {
            double began = Machine.Seconds;
            await _storage.WriteStateAsync("probe", grain, state);
            longest = Math.Max(longest, Machine.Seconds - began);
            await Task.Delay(5);
        }

        await saving;
        return longest;
    }

    private IAccountGrain Account(int teller, int number) => _grains.GetGrain<IAccountGrain>($"{teller}-{number}");
}
