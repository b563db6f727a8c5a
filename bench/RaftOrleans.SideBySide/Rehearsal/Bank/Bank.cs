namespace RaftOrleans.Rehearsal;

/// <summary>The processes of one cluster of the <see cref="BankProgram"/>, with new names and ports.</summary>
internal sealed class Bank(Workspace workspace, string name, Setup setup) : ProcessSet(workspace, name)
{
    private static readonly TimeSpan LongStep = TimeSpan.FromMinutes(15);

    private readonly List<Worker> _silos = [];

    public int Count => _silos.Count;

    public string DataOf(int silo) => Path.Combine(Home, $"silo{silo}");

    /// <summary>Starts silos, of which the first three found the cluster, and waits until they are ready.</summary>
    public async Task StartAsync(int silos)
    {
        string[] founders = Array.ConvertAll(NextPorts(3), static port => $"127.0.0.1:{port}");
        string program = Path.Combine(setup.Binaries, typeof(Bank).Assembly.GetName().Name!);
        for (int silo = 0; silo < silos; silo++)
        {
            string[] command =
            [
                program, BankProgram.Verb, $"--Raft:Name={Name}-{silo}", $"--Raft:Data={DataOf(silo)}", $"--Raft:Members={string.Join(',', founders)}",
                $"--Raft:Self={founders.ElementAtOrDefault(silo) ?? "none"}", $"--Raft:Port={Workspace.Ports.Next()}", "--Raft:GatewayPort=0", $"--Raft:Silos={silos}",
                .. setup.Settings.Select(static setting => $"--{setting}"),
            ];
            _silos.Add(new Worker(Add(Workspace.Start($"{Name}-silo{silo}", Home, command, isRead: true), isMember: true)));
        }

        await UntilAsync("silos that are ready", async () => (await AskAllAsync<bool>(BankQuestion.IsReady)).All(static isReady => isReady));
    }

    public Task<T> AskAsync<T>(int silo, BankQuestion question, string argument = "") => _silos[silo].SendAsync<T>(new BankOrder(question, argument), LongStep);

    /// <summary>Asks the silos that run. The argument is the number of each.</summary>
    public Task<T[]> AskAllAsync<T>(BankQuestion question) =>
        Task.WhenAll(Enumerable.Range(0, Count).Where(silo => !_silos[silo].Child.Process.HasExited).Select(silo => AskAsync<T>(silo, question, $"{silo}")));

    /// <summary>Repeats the audit while transactions that were in flight block accounts.</summary>
    public async Task<Audit> AuditAsync()
    {
        Audit? audit = null;
        await UntilAsync("audit", async () => (audit = await AskAsync<Audit>(0, BankQuestion.Audit)) is not null);
        return audit!;
    }

    public Task KillAsync(params int[] silos)
    {
        Child[] victims = [.. silos.Select(silo => _silos[silo].Child).Where(static child => !child.Process.HasExited)];
        Array.ForEach(victims, static child => _ = Libc.Send(child.Process.Id, Signal.Kill));
        return Task.WhenAll(victims.Select(static child => child.Exited));
    }
}
