using System.Globalization;

namespace RaftOrleans.Simulation;

/// <content>What can be wrong with its clock, its disk, and how fast its process is.</content>
public sealed partial class SimulatedNode
{
    /// <summary>How long its process takes for every input; zero for no time, as usual.</summary>
    public TimeSpan StepTime => Injected.StepTime;

    /// <summary>The faults of its disk other than delays.</summary>
    public DiskTrouble DiskTrouble => _disk.Trouble;

    /// <summary>How many millionths its clock runs faster than the world's; negative for slower.</summary>
    public int ClockDrift => _clock.Drift;

    /// <summary>How far its clock was set forward in all.</summary>
    public TimeSpan ClockAhead => _clock.Ahead;

    /// <summary>Added to the time of every sync of its disk.</summary>
    public TimeSpan DiskLatency => _disk.Latency;

    /// <summary>How long its disk finishes nothing yet; <see cref="TimeSpan.MaxValue"/> until it is healed.</summary>
    public TimeSpan DiskStall => _disk.StalledUntil == TimeSpan.MaxValue ? TimeSpan.MaxValue
        : _disk.StalledUntil > _world.Now ? _disk.StalledUntil - _world.Now
        : TimeSpan.Zero;

    /// <summary>The faults of its machine. Its disk and its clock keep their own.</summary>
    internal NodeStatus Injected { get; private set; } = new() { Id = NodeId.None, Health = NodeHealth.Running };

    internal void Inject(MachineFault fault)
    {
        switch (fault)
        {
            case MachineFault.Disk(_, var disk):
                SetDisk(disk);
                break;
            case MachineFault.Clock(_, var clock):
                SetClockForward(clock.Offset);
                SetClockDrift(clock.DriftMillionths);
                break;
            case MachineFault.Slow(_, var time):
                SetStepTime(time);
                break;
            default:
                Injected = fault.ApplyTo(Injected);
                _world.Log.Note(Id, fault.Line);
                Trace(fault);
                break;
        }

        if (fault is MachineFault.Work(_, var held))
        {
            _group.Inputs?.WorkHeld(this);
            _host.Gate.Hold(held);
        }
    }

    /// <summary>Keeps these kinds of its background work from beginning, and releases all others.</summary>
    internal void HoldWork(WorkKinds kinds)
    {
        if (kinds != Injected.HeldWork)
        {
            _group.Inject(new MachineFault.Work(Id, kinds));
        }
    }

    /// <summary>From now on its clock runs so much faster than the world's; negative for slower.</summary>
    /// <param name="millionths">Above -1,000,000.</param>
    internal void SetClockDrift(int millionths)
    {
        _clock.SetDrift(millionths);
        NoteClock(string.Create(CultureInfo.InvariantCulture, $"clock drifts by {millionths} millionths"));
        OnClockChanged();
    }

    internal void SetClockForward(TimeSpan by)
    {
        _clock.SetForward(by);
        NoteClock(string.Create(CultureInfo.InvariantCulture, $"clock is set forward by {by.TotalMilliseconds} ms"));
        OnClockChanged();
    }

    /// <param name="factor">How many times as long as usual a sync takes; 1 to 1,000,000.</param>
    internal void SlowDisk(int factor)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(factor, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(factor, 1_000_000);
        _disk.Slowness = factor;
        NoteDisk(string.Create(CultureInfo.InvariantCulture, $"disk takes {factor} times as long"));
    }

    /// <param name="by">Added to its time; zero or more.</param>
    internal void DelayDisk(TimeSpan by)
    {
        _disk.Latency = by;
        NoteDisk(string.Create(CultureInfo.InvariantCulture, $"disk adds {by.TotalMilliseconds} ms"));
    }

    internal void StallDisk(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, TimeSpan.Zero);
        bool isForEver = time > TimeSpan.MaxValue - _world.Now;
        TimeSpan until = isForEver ? TimeSpan.MaxValue : _world.Now + time;
        _disk.StalledUntil = until;
        if (!isForEver)
        {
            _world.At(until, () => EndStall(until));
        }

        NoteDisk(string.Create(CultureInfo.InvariantCulture, $"disk stalls for {time.TotalMilliseconds} ms"));
    }

    /// <summary>Lets its disk go on as usual.</summary>
    /// <param name="keepsTrouble">Whether only its times are to be as usual.</param>
    internal void HealDisk(bool keepsTrouble = false)
    {
        if (_disk.Slowness != 1 || _disk.Latency > TimeSpan.Zero)
        {
            _disk.Slowness = 1;
            _disk.Latency = TimeSpan.Zero;
            RecordDisk(RecordedNotes.DiskAtUsualSpeed);
        }

        EndStall(_disk.StalledUntil);
        SetDiskTrouble(keepsTrouble ? DiskTrouble : DiskTrouble.None);
    }

    /// <summary>Sets the faults of its disk other than delays.</summary>
    internal void SetDiskTrouble(DiskTrouble trouble)
    {
        if (_disk.Trouble != trouble)
        {
            _disk.Trouble = trouble;
            _group.Inputs?.DiskChanged(this);
            NoteDisk($"disk: {trouble}");
        }
    }

    /// <summary>Lets its process take a time for every input, which then wait for each other.</summary>
    /// <param name="time">How long; zero for as usual.</param>
    internal void SetStepTime(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        if (StepTime != time)
        {
            Injected = Injected with { StepTime = time };
            _group.Recorder?.SpeedChanged(_world.Now, Id, time);
            _world.Log.Note(Id, string.Create(CultureInfo.InvariantCulture, $"takes {time.TotalMilliseconds} ms for every input"));
        }
    }

    private void Trace(MachineFault fault)
    {
        if (_group.Recorder is { } trace)
        {
            (fault with { Node = Id }).Trace(trace, _world.Now, Injected);
        }
    }

    private void SetDisk(DiskFaults faults)
    {
        HealDisk(keepsTrouble: true);
        if (faults.Latency > TimeSpan.Zero)
        {
            DelayDisk(faults.Latency);
        }

        if (faults.Stall > TimeSpan.Zero)
        {
            StallDisk(faults.Stall);
        }

        SetDiskTrouble(new DiskTrouble(faults.Fail, faults.Full, faults.Lie, faults.Corrupt, faults.Unsynced));
    }

    /// <summary>The disk continues, unless it was stalled again meanwhile.</summary>
    private void EndStall(TimeSpan until)
    {
        if (_disk.StalledUntil != until)
        {
            return;
        }

        bool wasStalled = _disk.StalledUntil > TimeSpan.Zero;
        _disk.StalledUntil = TimeSpan.Zero;
        if (wasStalled)
        {
            RecordDisk(RecordedNotes.DiskContinues);
        }

        if (_disk.IsHeld)
        {
            _disk.IsHeld = false;
            _world.Schedule(_world.Now, ScheduledEventKind.DiskSync, this, null, _disk.Generation);
        }
    }

    private void OnClockChanged()
    {
        if (Process == ProcessState.Running)
        {
            // The timer was set by the old clock and may fire too late.
            _timerAt = _timerFor = TimeSpan.MaxValue;
            SetTimer(Core!.NextDeadline);
        }
    }
}
