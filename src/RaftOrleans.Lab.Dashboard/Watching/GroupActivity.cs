namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The dashboard's own clients of a group, the checks, and the states of its nodes side by side. All browsers share it; it works while a
/// panel shows it or the load runs.
/// </summary>
public sealed class GroupActivity
{
    /// <summary>Time between two samples, by the wall clock.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    private const int MaxLatencies = 240;

    /// <summary>Looks after the latest request of a panel.</summary>
    private const int Patience = 6;

    private readonly ILab _lab;
    private readonly ILabGroup _group;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private ActiveLife _life;
    private long _looks;
    private int _looksLeft;
    private int _stateLooksLeft;
    private bool _isRunning;

    internal GroupActivity(ILab lab, string group, TimeProvider time)
    {
        _lab = lab;
        _group = lab.Group(group);
        _time = time;
        _life = new ActiveLife(lab, _group);
    }

    internal LiveClients Clients => _life.Clients;

    public ActivityReport Latest => _life.Report;

    public bool IsRunning => _isRunning;

    internal PageSessions Sessions => _life.Sessions;

    /// <summary>Keeps it working. A panel that shows it calls this on every change.</summary>
    public void Want(bool withStates = false)
    {
        lock (_lock)
        {
            _looksLeft = Patience;
            _stateLooksLeft = withStates ? Patience : _stateLooksLeft;
            if (!_isRunning)
            {
                _isRunning = true;
                _ = RunAsync();
            }
        }
    }

    /// <summary>Judges the group once. Used by one caller at a time.</summary>
    internal async Task LookAsync(bool withStates)
    {
        GroupStatus status = await _group.GetStatusAsync();
        if (_life.Of is { } known && known != (status.Life, status.Rewinds))
        {
            // This is another group of the same name, or what was done since its present moment has never happened.
            Begin(new ActiveLife(_lab, _group));
        }

        ActiveLife life = _life;
        life.Of = (status.Life, status.Rewinds);
        IReadOnlyList<PropertyCheck> checks = await life.Safety.LookAsync();
        ClientHistory clients = await life.Clients.JudgeAsync();
        life.Report = new ActivityReport
        {
            Number = ++_looks,
            Life = status.Life,
            Time = status.Time,

            // The world of a search's run knows the verdict on that run's clients.
            Checks = [.. checks.Append(clients.Check).DistinctBy(static check => check.Property)],
            IsExact = life.Safety.IsExact,
            Clients = clients,
            Latencies = AddLatency(life.Report.Latencies, status.Time, clients.Operations),
            States = withStates ? await life.States.ReadAsync(status) : life.Report.States,
        };
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        using PeriodicTimer timer = new(Period, _time);
        do
        {
            try
            {
                await LookAsync(withStates: _stateLooksLeft > 0);
            }
            catch (Exception exception)
            {
                // The next look tries again: a silo may come back, and a group may be created.
                if (exception is LabException { Reason: LabFailure.NotFound })
                {
                    Begin(new ActiveLife(_lab, _group));
                }
            }
        }
        while (await timer.WaitForNextTickAsync() && GoesOn());
    }

    private bool GoesOn()
    {
        lock (_lock)
        {
            _stateLooksLeft--;
            return _isRunning = --_looksLeft > 0 || Clients.IsLoadRunning;
        }
    }

    private void Begin(ActiveLife next) => Interlocked.Exchange(ref _life, next).Clients.StopLoad();

    private static IReadOnlyList<LatencyPoint> AddLatency(IReadOnlyList<LatencyPoint> points, TimeSpan now, IReadOnlyList<Operation> operations)
    {
        TimeSpan before = points is [.., var last] ? last.Time : now - Period;
        if (now <= before)
        {
            return points;
        }

        double[] times =
        [
            .. operations.Where(operation => operation is { Outcome: OperationOutcome.Ok, Return: { } end } && end > before.Ticks && end <= now.Ticks)
                .Select(operation => (operation.Return!.Value - operation.Call) / (double)TimeSpan.TicksPerMillisecond).Order(),
        ];
        LatencyPoint point = new(now, At(0.5), At(0.95), At(0.99));
        return [.. points.TakeLast(MaxLatencies - 1), point];

        double? At(double share) => times.Length == 0 ? null : times[(int)Math.Ceiling(times.Length * share) - 1];
    }

    /// <summary>All that is known of one group since its last rewind. It is replaced as a whole, so nothing is left over.</summary>
    private sealed class ActiveLife(ILab lab, ILabGroup group)
    {
        /// <summary>Null before the first look.</summary>
        public (long Life, int Rewinds)? Of { get; set; }

        public SafetyWatch Safety { get; } = new(group);

        public StateTableReader States { get; } = new(lab, group);

        public LiveClients Clients { get; } = new(lab, group);

        public PageSessions Sessions { get; } = new();

        public ActivityReport Report { get; set; } = new();
    }
}
