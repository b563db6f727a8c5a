namespace RaftOrleans.Library.Search;

/// <summary>One life of the process of a silo. It gives <see cref="Founding"/> a disk, a network, a node and a client.</summary>
internal sealed class SimulatedFounder : IFounderProcess, ISeatProcess
{
    private readonly FounderCluster _cluster;
    private readonly FounderMachine _machine;
    private readonly FounderDisk _disk;
    private readonly SimulatedFounderSite _site;
    private readonly NodeLifecycle<FoundingRecord> _life;
    private readonly int _position;

    /// <summary>The writes on their way to the disk, which a crash may or may not lose.</summary>
    private readonly List<Action> _writing = [];
    private bool _isListening;

    public SimulatedFounder(FounderCluster cluster, FounderMachine machine, SimulatedProcess process)
    {
        (_cluster, _machine, _disk, Process) = (cluster, machine, machine.Disk, process);
        _position = Array.IndexOf(machine.Members, machine.Address) + 1;
        _site = new SimulatedFounderSite(cluster, machine, this);
        _life = new NodeLifecycle<FoundingRecord>($"the founder on {Name}", _site, LifecycleRules.Correct);
        ClientOptions options = new() { Timeout = TimeSpan.FromSeconds(5), Late = static message => new IOException(message) };
        Shared = new DocumentClient(process.NewClient("founders", new SimulatedFounderTransport(this), options));
        Seats = new SeatDirectory(machine.Members, _disk.Seats, this) { SeatedIn = _disk.Record?.Logs, Changed = Shared.Client.Forget };
        Founding = new Founding(Seats, _disk.Record, this) { Rules = cluster.Run.Duties(FoundingRules.Correct) };
    }

    public SimulatedProcess Process { get; }

    public Founding Founding { get; }

    public SeatDirectory Seats { get; }

    public SimulatedFounderNode? Node => _site.Node;

    /// <summary>Whether its start is over, with or without a seat.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>Whether it believes that it is a member, and has stopped working on that.</summary>
    public bool HasJoined => Founding.IsVoter;

    public Guid Log => _disk.Log;

    public string Name => $"silo-{_machine.Number}";

    public string? Address => _isListening || _position > 0 ? _machine.Address : null;

    public bool ForbidsFounding => _machine.ForbidsFounding;

    public TimeProvider Time => Process.Time;

    public DocumentClient Shared { get; }

    public async Task RunAsync()
    {
        _cluster.Run.Spawn(() => Seats.RefreshAsync(CancellationToken.None));
        try
        {
            await Founding.JoinAsync(_position, CancellationToken.None);
        }
        catch (FoundingRefusedException) when (ForbidsFounding)
        {
            _cluster.Stop(_machine);
            return;
        }

        HasStarted = true;
        await Founding.KeepPlaceAsync(CancellationToken.None);
    }

    public void Crash()
    {
        foreach (Action write in _writing.TakeWhile(_ => Process.Random.Chance(0.5)))
        {
            write();
        }

        Process.Kill();
        _life.Stop();
    }

    /// <summary>Where this process believes a seat to be; null if it knows no such seat.</summary>
    public string? AddressOf(int seat) => Seats.Addresses.ElementAtOrDefault(seat - 1);

    /// <summary>Asks the process at an address. Without an answer the task never completes.</summary>
    /// <param name="refusal">The answer where the port is closed.</param>
    /// <param name="ask">Runs in the other process, which may answer once.</param>
    public Task<T> CallAsync<T>(string? address, T refusal, Action<SimulatedFounder, Action<T>> ask)
    {
        TaskCompletionSource<T> done = new();
        if (MachineAt(address) is not { } machine)
        {
            Receive(refusal);
            return done.Task;
        }

        Send(address, other =>
        {
            if (other is not null)
            {
                ask(other, answer => other.Send(_machine, _ => Receive(answer)));
            }
            else if (Process.Random.Chance(0.8))
            {
                // Otherwise the whole machine is gone, and nothing answers.
                _cluster.Send(machine, _machine, _ => Receive(refusal));
            }
        });
        return done.Task;

        void Receive(T answer) => Process.After(TimeSpan.Zero, () => done.TrySetResult(answer));
    }

    /// <summary>Sends something to the process that listens at an address. See <see cref="FounderCluster.Send"/>.</summary>
    public void Send(string? address, Action<SimulatedFounder?> arrive)
    {
        if (MachineAt(address) is { } machine)
        {
            Send(machine, other => arrive(other is { _isListening: true } ? other : null));
        }
    }

    public Task ListenAsync(string? earlier, CancellationToken cancellationToken) => Task.FromResult(_isListening = true);

    public Task StopListeningAsync() => Task.FromResult(_isListening = false);

    public async Task<FounderIdentity?> AskAsync(string address, FounderIdentity asker, CancellationToken cancellationToken)
    {
        Task<FounderIdentity?> call = CallAsync<FounderIdentity?>(address, null, (other, reply) => reply(other.Answer(asker)));
        return await call.WaitAsync(cancellationToken) ?? throw new IOException($"{address} cannot be reached");
    }

    public async Task<SeatTable> ExchangeSeatsAsync(string address, SeatTable told, CancellationToken cancellationToken)
    {
        Task<SeatTable?> call = CallAsync<SeatTable?>(address, null, (other, reply) => reply(other.Seats.Answer(told)));
        return await call.WaitAsync(cancellationToken) ?? throw new IOException($"{address} cannot be reached");
    }

    public Task WriteRecordAsync(FoundingRecord? record) => WriteAsync(() => Store(record));

    public Task WriteSeatsAsync(SeatTable table) => WriteAsync(() =>
    {
        _cluster.Run.Note($"{Name} stores the seats {string.Join(", ", table.Seats.Select(Describe))}");
        _disk.Seats = table;
    });

    public Task StartNodeAsync(FoundingRecord record)
    {
        _site.Record = record;
        _life.Retire();
        return _life.TryConfigureAsync();
    }

    public Task RemoveNodeAsync(NodeId node)
    {
        if (!Process.IsDead)
        {
            _cluster.Checks.Removed(node);
            _life.Retire();
            _disk.Open(NodeId.None);
        }

        return Task.CompletedTask;
    }

    public void Report(FoundingNotice notice, string detail = "")
    {
        if (notice is not (FoundingNotice.WaitsForOthers or FoundingNotice.WaitsForMajority))
        {
            _cluster.Run.Note($"{Name} reports {notice} {detail}");
        }
    }

    private static string Describe(Seat seat) => $"{new NodeId(seat.Number, seat.Incarnation)} at {seat.Address}";

    private FounderMachine? MachineAt(string? address) => Array.Find(_cluster.Machines, machine => machine.Address == address);

    private void Send(FounderMachine machine, Action<SimulatedFounder?> arrive)
    {
        if (!Process.IsDead)
        {
            _cluster.Send(_machine, machine, arrive);
        }
    }

    private async Task WriteAsync(Action write)
    {
        _writing.Add(write);
        _cluster.Faults.AfterStep(_machine);
        await Process.DelayAsync(_cluster.Faults.SyncTime());
        _writing.Remove(write);
        write();
    }

    private FounderIdentity Answer(FounderIdentity asker)
    {
        FounderIdentity identity = Founding.Answer(asker);
        if (identity.Logs is not null || asker.Number == 1)
        {
            _cluster.Run.Note($"{Name} tells founder {asker.Number} that it has {(identity.Logs is null ? "no" : "a")} list");
            _cluster.Faults.AfterStep(_machine);
        }

        return identity;
    }

    private void Store(FoundingRecord? record)
    {
        _cluster.Run.Note($"{Name} stores that it is {record?.Id.ToString() ?? "no founder"}");
        if (record is not null)
        {
            _cluster.Checks.Recorded(_machine, record);
        }

        _disk.Record = record;
    }
}
