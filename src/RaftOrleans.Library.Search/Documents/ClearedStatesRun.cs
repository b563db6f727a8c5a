namespace RaftOrleans.Library.Search;

/// <summary>Several activations of the same grains write and clear their states, while all processes collect them without a grace period.</summary>
internal sealed class ClearedStatesRun(ApplicationWorld world)
{
    public const string Fenced = "older activation fenced";
    public const string IdleWrites = "idle activation writes";

    private const int Grains = 4;
    private const string Transactional = "s/3";

    /// <summary>One cleared state is then worth a collection.</summary>
    private const long Quota = 2_000;

    /// <summary>When the latest acknowledged change of each state began.</summary>
    private readonly SortedDictionary<string, long> _changedAt = new(StringComparer.Ordinal);
    private long _ticks;

    public async Task RunAsync()
    {
        await Task.WhenAll(world.Processes.Select(process =>
        {
            ClearedStates states = Open(process);
            return Task.WhenAll(RepeatAsync(process, () => states.TendAsync(CancellationToken.None)), LiveAsync(), LiveAsync());

            Task LiveAsync() => RepeatAsync(process, () => ActivateAndChangeAsync(process, states));
        }));
        await world.HealedAsync();
        await CheckHealedAsync(world.Processes[0]);
    }

    private ClearedStates Open(SimulatedProcess process) =>
        new(new DocumentClient(world.NewClient(process), Quota), world.Duties(QuotaDuties.Standard))
        {
            Grace = TimeSpan.Zero,
            UrgentGrace = TimeSpan.Zero,
        };

    private Task PauseAsync(SimulatedProcess process, int part) => process.DelayAsync(world.Random.NextTime(TimeSpan.Zero, world.Plan.Nodes.FaultTime / part));

    private async Task RepeatAsync(SimulatedProcess process, Func<Task> step)
    {
        while (world.HasFaults)
        {
            await PauseAsync(process, 40);
            try
            {
                await step();
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                world.Note("an activation ends without an answer");
            }
        }
    }

    private async Task ActivateAndChangeAsync(SimulatedProcess process, ClearedStates states)
    {
        Activation activation = await ActivateAsync(states, FormattableString.Invariant($"s/{world.Random.NextInt32(Grains)}"));
        do
        {
            await PauseAsync(process, world.Random.Chance(0.3) ? 2 : 40);
        }
        while (await ChangeAsync(states, activation, clears: world.Random.Chance(0.7)) && world.Random.Chance(0.5));
    }

    private async Task<Activation> ActivateAsync(ClearedStates states, string name)
    {
        Activation activation = new(name);
        Document found = name == Transactional ? await TakeOverAsync(states, activation) : await states.ReadAsync(activation, name);
        (activation.Version, activation.SeenAt) = (found.Version, ++_ticks);
        return activation;
    }

    /// <summary>For the earlier activations, such a load counts as a change.</summary>
    private async Task<Document> TakeOverAsync(ClearedStates states, Activation activation)
    {
        long began = ++_ticks;
        Document found = await DocumentTakeover.LoadAsync(
            () => states.ReadAsync(activation, activation.Name), static () => Task.CompletedTask, RewriteAsync)
            ?? throw new TimeoutException("other activations keep changing the state");
        _changedAt[found.Name] = Math.Max(began, _changedAt.GetValueOrDefault(found.Name));
        return found;

        Task<long?> RewriteAsync(Document read) => states.WriteAsync(activation, read.Name, read.Version, read.Content);
    }

    private async Task<bool> ChangeAsync(ClearedStates states, Activation activation, bool clears)
    {
        (long began, bool isOlder) = (++_ticks, _changedAt.GetValueOrDefault(activation.Name) > activation.SeenAt);
        long? written = await states.WriteAsync(activation, activation.Name, activation.Version, new byte[clears ? 0 : 8]);
        if (written is { } version)
        {
            // A lost history may have taken the other change with it.
            world.Require(!isOlder || world.Epoch > 0, Fenced, () => $"an activation has changed '{activation.Name}' without having seen its last change");
            world.Require(version > activation.Version, "versions rise", () => $"'{activation.Name}' got version {version} after {activation.Version}");
            _changedAt[activation.Name] = Math.Max(began, _changedAt.GetValueOrDefault(activation.Name));
            (activation.Version, activation.SeenAt) = (version, ++_ticks);
        }

        return written is not null;
    }

    private async Task CheckHealedAsync(SimulatedProcess process)
    {
        ClearedStates states = Open(process);
        DocumentClient documents = new(world.NewClient(process));
        (Activation unwritten, Activation cleared) = (await ActivateAsync(states, "s/unwritten"), await ActivateAsync(states, "s/cleared"));
        await ChangeAsync(states, cleared, clears: true);
        for (int round = 0; round < 2; round++)
        {
            Activation visit = await ActivateAsync(states, FormattableString.Invariant($"s/visit{round}"));
            await ChangeAsync(states, visit, clears: true);
            for (int look = 0; (await documents.FindAsync(visit.Name)).Version > 0; look++)
            {
                world.Require(look < 100, "room again", () => $"'{visit.Name}' is cleared, and is not collected");
                await states.TendAsync(CancellationToken.None);
            }
        }

        world.Require(
            await ChangeAsync(states, unwritten, clears: false) && await ChangeAsync(states, cleared, clears: false),
            IdleWrites,
            static () => "a write was refused, although no other writer has changed its state");
    }

    private sealed class Activation(string name)
    {
        public string Name => name;

        public long Version { get; set; }

        public long SeenAt { get; set; }
    }
}
