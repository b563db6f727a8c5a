namespace RaftOrleans.Simulation;

/// <content>The time that work on its state takes. Work beside the node ends late; work in a turn keeps the process from all inputs.</content>
public sealed partial class SimulatedNode
{
    private sealed partial class Host
    {
        /// <summary>How much of <see cref="StateWork.Clock"/> has had its effect.</summary>
        private TimeSpan _accounted;
        private TimeSpan _stalledUntil;

        protected override bool LendsState => server._stateWork is not null || HasStores;

        private bool IsStalled => _stalledUntil > server._world.Now;

        protected override void Begin(SnapshotWork work)
        {
            if (work is not StandbyWork ofStandby)
            {
                InThisLife(() => Run(work));
                return;
            }

            TimeSpan began = server._stateWork!.Clock;
            work.Run();
            Lend(ofStandby.Standby.State?.Machine, server._stateWork.Clock - began, () => WorkDone(work));
        }

        protected override void Begin(StateLoan loan)
        {
            if (HasStores)
            {
                UseStores(() => loan.Run(() => server.Stores!.Clock), () => LoanDone(loan));
                return;
            }

            StateWork time = server._stateWork!;
            loan.Run(() => time.Clock);
            Lend(Core!.StateMachine, loan.Took, () => LoanDone(loan));
        }

        private void Run(SnapshotWork work)
        {
            if (HasStores)
            {
                UseStores(work.Run, () => WorkDone(work));
                return;
            }

            TimeSpan began = server._stateWork?.Clock ?? TimeSpan.Zero;
            try
            {
                work.Run();
            }
            catch (Exception error) when (IsOfNode(error))
            {
                Failed("snapshot", error, isDisk: false);
                return;
            }

            if (server._stateWork is { } time)
            {
                EndAfter(time.Clock - began, () => WorkDone(work));
            }
            else
            {
                WorkDone(work);
            }
        }

        /// <summary>Makes any use of a state machine fail until the time of the work on it has passed.</summary>
        private void Lend(IStateMachine? machine, TimeSpan took, Action end)
        {
            TimedMachine? timed = machine as TimedMachine;
            timed?.IsLent = true;
            EndAfter(took, () =>
            {
                timed?.IsLent = false;
                end();
            });
        }

        /// <summary>Lets the time of work beside the node pass, unless the process ends first.</summary>
        private void EndAfter(TimeSpan took, Action end)
        {
            RaftNode? core = Core;
            _accounted += took;
            server._world.After(took, () =>
            {
                if (Core == core)
                {
                    end();
                }
            });
        }

        private void StallForWorkInTurn()
        {
            if (server._stateWork is { } time && time.Clock > _accounted)
            {
                _stalledUntil = (IsStalled ? _stalledUntil : server._world.Now) + (time.Clock - _accounted);
                _accounted = time.Clock;
            }
        }
    }
}
