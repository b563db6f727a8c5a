using System.Buffers;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>A node as a course test sees it, across its restarts. A position counts commands from 1, and leaves out no-ops.</summary>
internal sealed class CourseNode(SimulatedGroup group, SimulatedNode server)
{
    private CourseMachine? _machine;
    private Leadership? _leadership;

    public SimulatedNode Server => server;

    public bool IsCutOff { get; set; }

    public bool IsCrashedByTest { get; set; }

    public bool IsRunning => server.Core is not null;

    /// <summary>Whether it is down through a fault of its own.</summary>
    public bool HasFailed => !IsRunning && !IsCrashedByTest;

    public bool IsReachable => IsRunning && !IsCutOff;

    /// <summary>Whether it believes that it leads. A newer leader may exist.</summary>
    public bool Leads => server.Core?.Role == Role.Leader;

    /// <summary>Whether its running process has accepted commands, and no longer leads.</summary>
    public bool IsDeposed => !Leads && _leadership is not null && _leadership.Process == server.Core;

    public long Term => server.Core?.Term ?? server.Durable.HardState.Term;

    /// <summary>The commands that it has applied; for a crashed node, those before the crash.</summary>
    public IReadOnlyList<string> Applied
    {
        get
        {
            KeepMachine();
            return _machine?.Commands ?? [];
        }
    }

    /// <summary>The size of term, vote and log on its disk, without the snapshot.</summary>
    public int StoredBytes
    {
        get
        {
            PersistentState stored = server.Durable;
            ArrayBufferWriter<byte> encoded = new();
            HardStateCodec.Encode(stored.HardState, encoded);
            EntryCodec.EncodeRun([.. stored.Entries], encoded);
            return encoded.WrittenCount;
        }
    }

    /// <summary>Remembers the state of the running process, which a crash would take away.</summary>
    public void KeepMachine()
    {
        if (server.Core?.StateMachine is CourseMachine current)
        {
            _machine = current;
        }
    }

    /// <summary>The command that it has applied at a position, or null.</summary>
    public string? AppliedAt(int position) => Applied is var commands && position <= commands.Count ? commands[position - 1] : null;

    /// <returns>Null unless the node believes that it leads. Any other node must refuse the command.</returns>
    public Acceptance? Offer(string command)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(command);
        if (server.Core is not { Role: Role.Leader } core)
        {
            group.Propose(server.Id, bytes, static _ => { });
            return null;
        }

        if (_leadership is not { } leadership || leadership.Process != core || leadership.Term != core.Term)
        {
            leadership = _leadership = new Leadership(core, core.Term);
        }

        // A user's node gets no input while it waits for its disk, so its log may still lack earlier commands of a burst.
        int promised = leadership.Unanswered > 0 ? leadership.LastPosition : 0;
        int held = CommandsHeld(core);
        leadership.LastPosition = Math.Max(held, promised) + 1;
        leadership.Unanswered++;
        long entry = core.Log.LastIndex + leadership.LastPosition - held;
        Acceptance accepted = new(this, command, leadership.LastPosition, entry, group.World.Now);
        group.Propose(server.Id, bytes, _ => leadership.Unanswered--);
        return accepted;
    }

    public override string ToString() => $"{server.Id}";

    private int CommandsHeld(RaftNode core)
    {
        int count = Applied.Count;
        for (long index = Math.Max(core.LastApplied + 1, core.Log.FirstIndex); index <= core.Log.LastIndex; index++)
        {
            if (core.Log[index].Kind == EntryKind.Command)
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>The commands that one process has accepted in one term.</summary>
    private sealed record Leadership(RaftNode Process, long Term)
    {
        public int LastPosition { get; set; }

        public int Unanswered { get; set; }
    }
}

/// <summary>A command that a leader has accepted, and the position and the index at which it is due.</summary>
internal sealed record Acceptance(CourseNode Leader, string Command, int Position, long Entry, TimeSpan Time)
{
    public bool IsAppliedBy(CourseNode node) => node.AppliedAt(Position) == Command;

    public override string ToString() => $"{Leader} accepts {CourseWords.Quote(Command)} for position {Position}";
}
