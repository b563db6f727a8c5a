namespace RaftOrleans.Lab;

/// <content>Going to another moment.</content>
public sealed partial class SimulatedLab
{
    /// <summary>Told where those who wait for an answer will never get one.</summary>
    private readonly SortedDictionary<long, Action<LabException>> _waiting = [];

    private long _lastWaiting;

    /// <summary>The known rest of this run after the world was rewound, or null.</summary>
    private RunRecording? _known;

    /// <summary>Whether it continues a saved run, whose commands are in no journal.</summary>
    internal bool IsOpened { get; private set; }

    /// <inheritdoc cref="GroupStatus.Rewinds"/>
    internal int Rewinds { get; private set; }

    /// <summary>The world just now. Only in a turn.</summary>
    internal World World => _world;

    /// <summary>Its groups. Only in a turn.</summary>
    internal IReadOnlyDictionary<string, SimulatedGroup> Groups => _runner.Groups;

    /// <summary>Seed and commands up to the latest moment that is known. Only in a turn.</summary>
    internal RunRecording KnownRun => _known is { } known && IsBefore(known) ? known : Record();

    /// <summary>A run by hand may take no time at all, so events and commands count too.</summary>
    private bool IsBefore(RunRecording run) =>
        _world.Now < run.Time || (_world.Now == run.Time && (_world.Events < run.Events || _world.Repetitions > 0));

    /// <summary>Opens a saved run at a moment, with time stopped. Later commands are repeated until a user does something else.</summary>
    /// <param name="time">The moment; null for the end.</param>
    /// <param name="machines">The state machines that its groups were made with; null for those of this project.</param>
    /// <exception cref="LabException">The recording does not fit, or does not come to the same any more.</exception>
    public static Task<SimulatedLab> OpenAsync(RunRecording recording, TimeSpan? time = null, StateMachineRegistry? machines = null) =>
        OpenAsync(recording, time, machines ?? new StateMachineRegistry(), CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(RunRecording, TimeSpan?, StateMachineRegistry?)"/>
    internal static Task<SimulatedLab> OpenAsync(
        RunRecording recording, TimeSpan? time, StateMachineRegistry machines, CancellationToken cancellation) => OpenAsync(
        recording, (lab, paced, breaks) => lab.RunAgainAsync(recording, time ?? recording.Time, paced, breaks), machines, cancellation);

    /// <param name="go">Takes the new world to its moment.</param>
    private static async Task<SimulatedLab> OpenAsync(
        RunRecording recording,
        Func<SimulatedLab, PacedWorld, Breaks, ValueTask> go,
        StateMachineRegistry machines,
        CancellationToken cancellation)
    {
        string hash = FailingRun.HashText((await recording.RepeatAsync(machines, null, Breaks.ForThisProgram(cancellation))).Log.Hash);
        if (recording.Search is null && hash != recording.EventHash)
        {
            throw new LabException(
                LabFailure.Invalid,
                $"the run no longer replays identically: it was saved by another version, or edited ({hash} instead of "
                + $"{recording.EventHash})");
        }

        SimulatedLab lab = Start(new SimulatedLabOptions
        {
            Seed = recording.Seed,
            World = recording.World,
            StateMachines = machines,
            Search = recording.Search,
            States = recording.States,
            Answers = recording.Guests,
        });
        lab.IsOpened = true;
        PacedWorld paced = (PacedWorld)lab._turn;
        Task opening = lab.InTurnAsync(paced, breaks =>
        {
            // No reader has seen yet how it began, so it is reported again.
            lab._feeds.Clear();
            return go(lab, paced, breaks);
        });
        try
        {
            await opening.WaitAsync(cancellation);
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }

        return lab;
    }

    /// <summary>Takes the world to a moment, by running on or by running again, and stops time. Only in a turn.</summary>
    internal async ValueTask SeekAsync(TimeSpan time, PacedWorld paced, Breaks breaks)
    {
        if (time < _world.Now)
        {
            await RunAgainAsync(Record(), time, paced, breaks);
        }
        else
        {
            await RunOnAsync(time, paced, breaks);
        }

        // A rewound world, too, must not repeat commands beyond this moment.
        GoAnotherWay();
    }

    /// <summary>The same, without forgetting what was done later. Only in a turn.</summary>
    internal ValueTask RewindAsync(TimeSpan time, PacedWorld paced, Breaks breaks) =>
        time < _world.Now ? RunAgainAsync(KnownRun, time, paced, breaks) : RunOnAsync(time, paced, breaks);

    private async ValueTask RunOnAsync(TimeSpan time, PacedWorld paced, Breaks breaks)
    {
        paced.SetPaused(true);
        if (_known is { } known && time == known.Time)
        {
            // A run may end between two events of one time, and with something that was done there.
            while (_world.Repetitions > 0)
            {
                _world.Step();
            }

            await RunRecording.AdvanceAsync(_world, known.Events, known.Time, breaks);
        }
        else
        {
            await _world.RunUntilAsync(time, breaks);
        }

        NoteTime();
    }

    private ValueTask RunAgainAsync(RunRecording run, TimeSpan time, PacedWorld paced, Breaks breaks) => RunAgainAsync(
        run,
        run.Commands.TakeWhile(command => command.At <= time).Count(),

        // A run may end between two events of one time.
        world => time == run.Time ? RunRecording.AdvanceAsync(world, run.Events, run.Time, breaks) : world.RunUntilAsync(time, breaks),
        paced,
        breaks);

    /// <param name="count">How many commands to repeat.</param>
    /// <param name="advance">Lets the events after the last of them happen.</param>
    private async ValueTask RunAgainAsync(RunRecording run, int count, Func<World, ValueTask> advance, PacedWorld paced, Breaks breaks)
    {
        paced.SetPaused(true);
        RecordedCommand[] commands = [.. run.Commands.Take(count)];
        Dictionary<string, EventFeed> before = new(_feeds, StringComparer.Ordinal);
        _feeds.Clear();
        (_world, _runner) = Begin();
        _metrics.IsRunningAgain = true;
        await RunRecording.ReplayAsync(_world, _runner, commands, breaks, TellAgain);
        await advance(_world);
        _metrics.IsRunningAgain = false;
        _recorded.Clear();
        _recorded.AddRange(commands);
        foreach (RecordedCommand later in run.Commands.Skip(commands.Length))
        {
            _world.Repeat(later.AfterEvents, later.At, () => Carry(later.Command));
        }

        _known = run;
        Rewinds++;
        KeepJournal();
        paced.GoOnWith(_world);
        NoteTime();
        KeepFeeds(before);
        TellWaiting("the world was rewound to a moment before this call started");
    }

    /// <summary>Commands are events for readers who have not followed the run; others keep their feed (<see cref="KeepFeeds"/>).</summary>
    private void TellAgain(WorldCommand command)
    {
        if (command is not WorldCommand.DeleteGroup)
        {
            Tell(command);
        }
    }

    /// <summary>Tells those who wait for an answer that there will be none. Only in a turn.</summary>
    private void TellWaiting(string why)
    {
        LabException reason = new(LabFailure.Unavailable, why);
        foreach (Action<LabException> leave in _waiting.Values)
        {
            leave(reason);
        }

        _waiting.Clear();
    }

    private (World World, CommandRunner Runner) Begin()
    {
        if (_options.Search is { } search)
        {
            SearchWorld begun = SearchWorld.Begin(search, new SearchObserver { AtBegin = Observe });
            CommandRunner runner = new(begun.World, Machines) { Prepare = Observe };
            runner.Adopt(_searched = begun.Group, search.StateMachine);
            return (begun.World, runner);
        }

        World world = new(_options.Seed, _options.World);
        return (world, new CommandRunner(world, Machines) { Prepare = Observe, Rules = _options.Rules, Guest = BeginGuests() });
    }

    /// <summary>A script has its own text, so only the steps of users are recorded.</summary>
    private void KeepJournal() => _world.Journal = _turn is PacedWorld paced
        ? new HandJournal(_world, () => paced.IsPaused, (group, action) => _feeds.GetValueOrDefault(group)?.Journal.Add(action))
        : null;

    /// <summary>A command that the repeated run did not have: from now on this is another run.</summary>
    private void GoAnotherWay()
    {
        if (_known is not null)
        {
            foreach (EventFeed feed in _feeds.Values)
            {
                feed.Journal.Forget(action => action.Start > _world.Now);
            }
        }

        _known = null;
        _world.EndRepetition();
    }

    /// <summary>Readers keep their feed, which says that the world was taken back. They know what was repeated on the way.</summary>
    private void KeepFeeds(Dictionary<string, EventFeed> before)
    {
        foreach ((string name, EventFeed feed) in before)
        {
            if (_runner.Groups.TryGetValue(name, out SimulatedGroup? group))
            {
                _feeds[name] = feed;
                Listen(group, feed);
                feed.Add(
                    LabEvents.Group(_world.Now, LabEvents.TakenBack, $"the world was rewound to {_world.Now.TotalSeconds:0.######} s"));
            }
            else
            {
                feed.Close();
            }
        }
    }
}
