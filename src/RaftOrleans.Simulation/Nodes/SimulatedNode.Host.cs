using System.Diagnostics;

namespace RaftOrleans.Simulation;

/// <content>Its process: what the host of the node orders becomes events.</content>
public sealed partial class SimulatedNode
{
    /// <summary>Whether an exception is one with which a node's code reports an impossible state.</summary>
    internal static bool IsOfCode(Exception error) => error is InvalidOperationException or ArgumentException or IndexOutOfRangeException
        or NullReferenceException or KeyNotFoundException or FormatException or ArithmeticException or InvalidDataException
        or UnreachableException;

    private static bool IsWatched(IStateMachine machine) => Unwrap(machine) is IWatchedMachine;

    /// <summary>Whether a state machine may throw anything.</summary>
    private static bool IsOfApplication(IStateMachine machine) =>
        !IsWatched(machine) && Unwrap(machine).GetType().Assembly != typeof(RaftNode).Assembly;

    private static IStateMachine Unwrap(IStateMachine machine) => machine is TimedMachine timed ? timed.Inner : machine;

    private sealed partial class Host(SimulatedNode server) : NodeHost(server._clock, server._group.Settings.Host)
    {
        /// <summary>Most waiting inputs that share a turn.</summary>
        private const int MostInBatch = 8;

        private DeterministicRandom? _batches;
        private WriteOrderChecks? _writes;

        public bool HasOpenCalls => IsWaitedFor;

        protected override TimeSpan StepTime => IsStalled ? _stalledUntil - server._world.Now + server.StepTime : server.StepTime;

        /// <summary>As in a silo, where the disk is that of a silo.</summary>
        protected override bool WritesSnapshotsBeside =>
            server._disk.IsLog || HasStores || server._group.Settings.WorksBeside || (server.IsExact && !WaitsForDisk);

        /// <summary>As programs do that call fsync.</summary>
        protected override bool WaitsForDisk => server._group.Settings.Guest is not null;

        protected override int MostWaiting => server._world.Options.PausedInboxLimit;

        public void Start(RaftNode core, StepCause cause)
        {
            (_accounted, _stalledUntil) = (server._stateWork?.Clock ?? TimeSpan.Zero, TimeSpan.Zero);
            _writes = server._group.Audit is { } audit ? new WriteOrderChecks(core.Id, server._disk.Durable, audit) : null;
            Start(core);
            server._world.Log.Note(server.Id, "start");
            server._group.OnStarted(core);
            WantTurn(cause);
        }

        public void End() => Stop();

        public void OnTimer() => OnDeadline();

        /// <summary>The sync that was under way is over.</summary>
        public void OnSync()
        {
            if (server._disk.WriteFailure is { } failure)
            {
                SyncFailed(new IOException(failure));
            }
            else
            {
                server._disk.Synced();
                Synced();
            }
        }

        protected override void WantTurn(StepCause cause)
        {
            if (server.IsExact)
            {
                TurnExactly(cause);
            }
            else
            {
                Turn(cause);
            }
        }

        protected override void Took(StepCause cause)
        {
            server._group.Inputs?.Took(server, cause, null);
            server._group.OnTook(Core!);
            Audit(cause, null);
            server._group.Recorder?.Met(server._world.Now, Core!, cause.Event, cause.Message, cause.Why);
        }

        protected override void Stepped(NodeOutput output, StepCause cause)
        {
            StallForWorkInTurn();

            // An input that had to wait stands in the log of events without its message.
            Message? message = cause.What == "receive" ? cause.Message : null;
            server._world.Log.Step(server, cause.What, message, output);
            server.Record(output, cause);
            server._group.Inputs?.Took(server, cause, output);
            server._group.OnStepped(Core!, output);
            Audit(cause, output);
            if (Core?.SnapshotFailure is { } failure && IsWatched(Core.StateMachine))
            {
                server._group.OnFailed(server, cause.What, failure);
            }

            if (!server._group.Settings.Host.LeavesStateToLog() && server.Id == NodeId.Of(2) && output.Applied.Count > 0 && Core is { } core)
            {
                (core.StateMachine as KeyValueStore)?.Apply(core.LastApplied, KeyValueCommand.Set("written by", "2"));
            }
        }

        /// <summary>With another broken rule the laboratory shows its consequences, which a repair would hide.</summary>
        protected override bool Compares(RaftNode core) => server._group.Settings is { Guest: null } settings
            && (!IsWatched(core.StateMachine) || server._group.Differs is not null)
            && ((settings.Rules == SafetyRules.Standard && settings.Host == HostDuties.Standard) || !settings.Host.LeavesStateToLog());

        protected override void Write(StorageWrite write)
        {
            _writes?.Check(write);
            server._disk.Write(server.Stored?.WithFile(write) ?? write);
        }

        protected override void Sync()
        {
            TimeSpan end = server._disk.Sync();
            if (server.IsExact)
            {
                server._writeBegan = server._world.Now;
                server.Reschedule();
            }
            else
            {
                server._world.Schedule(end, ScheduledEventKind.DiskSync, server, null, server._disk.Generation);
            }
        }

        protected override void Prepare(Snapshot snapshot, Action prepared) => InThisLife(() =>
        {
            if (HasStores)
            {
                Save(snapshot, prepared);
                return;
            }

            server._disk.Prepare(snapshot);
            prepared();
        });

        protected override void Forget() => server._disk.Forget();

        protected override void Send(List<Message> messages)
        {
            foreach (Message message in messages)
            {
                (server.IsExact ? null : server._group.Recorder)?.Sent(server._world.Now, Core!, message);
                server._group.Send(message);
            }
        }

        protected override void WakeAt(TimeSpan deadline) => server.SetTimer(deadline);

        protected override int NextBatch(int waiting)
        {
            if (WaitsForDisk || IsStalled || server.IsExact)
            {
                return 1;
            }

            _batches ??= server._world.RandomFor(RandomPurpose.Batch, server._group.Number, server.Id.Number);
            return Math.Min(waiting, 1 + _batches.NextInt32(MostInBatch));
        }

        protected override void WorkAfter(TimeSpan time, int inputs)
        {
            if (server.IsExact)
            {
                WorkExactly(time);
            }
            else
            {
                server._world.After(time, () => Work(inputs));
            }
        }

        protected override void Lost(Message message, string why) => server.NoteLost(message, why);

        protected override bool IsOfNode(Exception error) =>
            IsOfCode(error) || error is NewerVersionException || (HasStores && IStoreDisk.IsOfStore(error))
            || (Core is { } core && IsOfApplication(core.StateMachine));

        private void Audit(in StepCause cause, NodeOutput? output)
        {
            if (server._group.Audit is not { } audit || Core is null)
            {
                return;
            }

            if (server._disk.Trouble.Lies)
            {
                audit.End();
            }

            InputSource source = cause.Event switch
            {
                _ when cause.Message is not null => InputSource.Message,
                TraceEvents.Tick when cause != NewPlan => InputSource.Timer,
                TraceEvents.Client or TraceEvents.Control => InputSource.Caller,
                _ => InputSource.Host,
            };
            audit.Took(Core, source, cause.Message, output);
        }

        /// <summary>Does something after the time that long work takes, unless the process has ended.</summary>
        private void InThisLife(Action work)
        {
            if (server.IsExact)
            {
                server._unsettled.Enqueue(work);
                return;
            }

            long generation = server._disk.Generation;
            server._world.At(server._disk.WorkEnd(), () =>
            {
                if (server._disk.Generation == generation)
                {
                    work();
                }
            });
        }

        /// <summary>A process whose disk or code fails ends, as any would.</summary>
        protected override void Failed(string what, Exception error, bool isDisk)
        {
            FailureSource source = isDisk ? FailureSource.Surroundings : FailureSource.Code;
            NodeStop stop = NodeFailure.Of(error, source).Stop;
            if (HasStores && IStoreDisk.IsOfStore(error))
            {
                server.StopForStore(error);
            }
            else if (isDisk || stop != NodeStop.None)
            {
                server.Crash();
                server.Tell(error, source);
                if (stop == NodeStop.CopyDiffers)
                {
                    server._group.Repair(server.Id);
                }
            }
            else
            {
                server._group.OnFailed(server, what, $"{error.GetType().Name}: {error.Message}");
                server.Crash();
            }
        }
    }
}
