namespace RaftOrleans.Simulation;

/// <summary>One life of the process of a founder. It gives <see cref="Founding"/> a disk, a network, a node and a client.</summary>
internal sealed class SimulatedFounder : IFounderProcess
{
    private readonly FounderCluster _cluster;
    private readonly FounderMachine _machine;
    private readonly FounderDisk _disk;
    private readonly Founding _founding;

    /// <summary>The record on its way to the disk, which a crash may or may not lose.</summary>
    private FoundingRecord? _writing;

    public SimulatedFounder(FounderCluster cluster, FounderMachine machine, SimulatedProcess process)
    {
        (_cluster, _machine, _disk, Process) = (cluster, machine, machine.Disk, process);
        ClientOptions options = new() { Timeout = TimeSpan.FromSeconds(5), Late = static message => new IOException(message) };
        Shared = new DocumentClient(new GroupClient("founders", new SimulatedFounderTransport(this, cluster.Machines.Length), process, options));
        _founding = new Founding(machine.Number, [.. cluster.Machines.Select(static one => $"founder {one.Number}")], _disk.Record, this)
        {
            Rules = cluster.Run.Duties(FoundingRules.Correct),
        };
    }

    public SimulatedProcess Process { get; }

    public SimulatedFounderNode? Node { get; private set; }

    /// <summary>Whether it believes that it is a member, and has stopped working on that.</summary>
    public bool HasJoined { get; private set; }

    public Guid Log => _disk.Log;

    public TimeProvider Time => Process.Time;

    public DocumentClient Shared { get; }

    public async Task RunAsync()
    {
        await _founding.JoinAsync(CancellationToken.None);
        await _founding.KeepPlaceAsync(CancellationToken.None);
        HasJoined = true;
    }

    public void Crash()
    {
        if (_writing is { } record && Process.Random.Chance(0.5))
        {
            Store(record);
        }

        Process.Kill();
        Node?.End();
    }

    /// <summary>Asks the process of a machine. Without an answer the task never completes.</summary>
    /// <param name="refusal">The answer where the port is closed.</param>
    /// <param name="ask">Runs in the other process, which may answer once.</param>
    public Task<T> CallAsync<T>(int number, T refusal, Action<SimulatedFounder, Action<T>> ask)
    {
        TaskCompletionSource<T> done = new();
        Send(number, other =>
        {
            if (other is not null)
            {
                ask(other, answer => other.Send(_machine.Number, _ => Receive(answer)));
            }
            else if (Process.Random.Chance(0.8))
            {
                // Otherwise the whole machine is gone, and nothing answers.
                _cluster.Send(number, _machine.Number, _ => Receive(refusal));
            }
        });
        return done.Task;

        void Receive(T answer) => Process.After(TimeSpan.Zero, () => done.TrySetResult(answer));
    }

    /// <inheritdoc cref="FounderCluster.Send"/>
    public void Send(int number, Action<SimulatedFounder?> arrive)
    {
        if (!Process.IsDead)
        {
            _cluster.Send(_machine.Number, number, arrive);
        }
    }

    public async Task<FounderIdentity?> AskAsync(int number, FounderIdentity asker, CancellationToken cancellationToken)
    {
        Task<FounderIdentity?> call = CallAsync<FounderIdentity?>(number, null, (other, reply) => reply(other.Answer(asker)));
        return await call.WaitAsync(cancellationToken) ?? throw new IOException($"founder {number} cannot be reached");
    }

    public async Task WriteRecordAsync(FoundingRecord record)
    {
        _writing = record;
        _cluster.Faults.AfterStep(_machine);
        await Process.DelayAsync(_cluster.Faults.SyncTime());
        Store(record);
    }

    public Task StartNodeAsync(FoundingRecord record)
    {
        if (!Process.IsDead)
        {
            Node?.End();
            Node = new SimulatedFounderNode(_cluster, _machine, this, record);
            Node.Begin();
        }

        return Task.CompletedTask;
    }

    public void Report(FoundingNotice notice, string detail = "")
    {
        if (notice is not (FoundingNotice.WaitsForOthers or FoundingNotice.WaitsForMajority))
        {
            _cluster.Run.Note($"founder {_machine.Number} reports {notice} {detail}");
        }
    }

    private FounderIdentity Answer(FounderIdentity asker)
    {
        FounderIdentity identity = _founding.Answer(asker);
        if (identity.Logs is not null || asker.Number == 1)
        {
            _cluster.Run.Note($"founder {_machine.Number} tells founder {asker.Number} that it has {(identity.Logs is null ? "no" : "a")} list");
            _cluster.Faults.AfterStep(_machine);
        }

        return identity;
    }

    private void Store(FoundingRecord record)
    {
        _cluster.Run.Note($"founder {_machine.Number} stores that it is {new NodeId(record.Number, record.Incarnation)}");
        _cluster.Checks.Recorded(_machine, record);
        (_disk.Record, _writing) = (record, null);
    }
}
