namespace RaftOrleans.SideBySide;

/// <summary>Where callers run: in a worker, and for a client also against one of the servers.</summary>
internal sealed record Place(Worker Worker, int Member);

/// <summary>A system that is measured: its processes and the places of its callers.</summary>
internal abstract class Contender(Workspace workspace, string name) : ProcessSet(workspace, name)
{
    public const int Three = 3;

    private (Role Role, string[][] Settings) _silos;

    /// <summary>The name in tables, with the version once the system has started.</summary>
    public abstract string Title { get; }

    /// <summary>The name of the system in <see cref="Catalog"/>, which selects its rows.</summary>
    public string Kind { get; protected init; } = name;

    public List<Place> Places { get; } = [];

    public List<Worker> Workers { get; } = [];

    /// <summary>The program of the workers, if it is not this one.</summary>
    protected FileInfo? OtherBuild { get; init; }

    /// <summary>Starts the system, or prints why it is skipped.</summary>
    public async Task<bool> TryStartAsync()
    {
        try
        {
            await StartAsync();
            await Console.Error.WriteLineAsync($"{Title} runs: {string.Join(", ", Children)}");
            return true;
        }
        catch (BenchmarkException error) when (!Workspace.Interruption.IsCancellationRequested)
        {
            Console.WriteLine($"\nSkipped {Name}: {error.Message}");
            Workspace.HasFailures |= error is not NotInstalledException;
            Stop();
            return false;
        }
    }

    public async Task<long> CountCompiledMethodsAsync() =>
        (await Task.WhenAll(Workers.Select(static worker => worker.AskAsync<long>(Question.CompiledMethods)))).Sum();

    /// <returns>NaN for an older build, which does not know the question.</returns>
    public async Task<double> CountAllocatedBytesAsync()
    {
        try
        {
            return (await Task.WhenAll(Workers.Select(static worker => worker.AskAsync<long>(Question.AllocatedBytes)))).Sum();
        }
        catch (BenchmarkException) when (OtherBuild is not null)
        {
            return double.NaN;
        }
    }

    public Task<GroupState[]> GetGroupsAsync() => Workers[0].AskAsync<GroupState[]>(Question.Groups);

    /// <summary>Waits until each group has a leader.</summary>
    public async Task<GroupState[]> UntilLedAsync()
    {
        GroupState[] groups = [];
        await UntilAsync("leader", async () => (groups = await GetGroupsAsync()).Length > 0 && groups.All(static group => group.Leader >= 0));
        return groups;
    }

    /// <summary>Kills all silos, and starts them again with their settings and data.</summary>
    public async Task RestartSilosAsync()
    {
        await ForgetAllAsync();
        Workers.Clear();
        Places.Clear();
        await StartSilosAsync(_silos.Role, silo => _silos.Settings[silo]);
    }

    /// <summary>Completes when the system takes calls.</summary>
    protected abstract Task StartAsync();

    protected Worker StartWorker(string label, Role role, string[] settings, string[]? before = null)
    {
        string[] command =
            [.. before ?? [], .. OtherBuild is null ? Workspace.Self : [OtherBuild.FullName], WorkerProgram.Verb, $"{role}", .. settings];
        Workers.Add(new Worker(Add(Workspace.Start($"{Name}-{label}", Home, command, isRead: true), isMember: role is not Role.EtcdClient)));
        return Workers[^1];
    }

    /// <summary>Starts three silos, each a place for callers, and waits until they have joined their cluster.</summary>
    protected Task StartSilosAsync(Role role, Func<int, string[]> settings)
    {
        _silos = (role, [.. Enumerable.Range(0, Three).Select(settings)]);
        for (int silo = 0; silo < Three; silo++)
        {
            Worker worker = StartWorker($"{SiloTarget.NamePrefix}{silo}", role, _silos.Settings[silo], MemberNetwork.Inside(silo));
            Places.Add(new Place(worker, silo));
        }

        return CountCompiledMethodsAsync();
    }
}
