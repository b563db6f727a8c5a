using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests.Backup;

public sealed class StateTrialTests
{
    private const int Texts = 100, TextBytes = 10_000, Bytes = Texts * TextBytes;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_typed_state_beyond_the_room_is_weighed_without_loading_it_whole(bool isInSnapshot)
    {
        GroupImage image = ImageOf(keeps: true);
        if (isInSnapshot)
        {
            Snapshot snapshot = Snapshot.Of(image.Last, Membership.None, 0, image.Replay(new TypedMachine<Notes>()).Freeze());
            image = GroupImage.Of(new PersistentState(default, snapshot, snapshot.Last, []));
        }

        TypedMachine<Notes> machine = new();
        StateWeight weight = Weigh(image, machine);

        Assert.InRange(machine.State.Texts.Count, 0, Texts / 4);
        Assert.InRange(weight.Disk, Bytes * 0.95, Bytes * 1.05);
        Assert.InRange(weight.Memory, 5 * weight.Disk, 6 * weight.Disk);
    }

    [Fact]
    public void A_small_state_with_a_long_log_is_loaded_and_weighs_little()
    {
        TypedMachine<Notes> machine = new();

        Assert.InRange(Weigh(ImageOf(keeps: false), machine).Memory, 5 * TextBytes, 7 * TextBytes);
        Assert.Single(machine.State.Texts);
    }

    private static StateWeight Weigh(GroupImage image, IStateMachine machine) =>
        new RestoredState(new StateOrder(1, "notes", "Notes", new RestoreFloor(0, 0), null) { TrialRoom = Bytes }, _ => machine, BackupRules.Correct).Add(image).Weigh();

    private static GroupImage ImageOf(bool keeps)
    {
        ReadOnlyMemory<byte> command = TypedModel<Notes>.Instance.Encode(new Note(new string('x', TextBytes), keeps));
        return GroupImage.Of(new PersistentState(default, [.. Enumerable.Range(1, Texts).Select(index => new LogEntry(index, 1, default, EntryKind.Command, command))]));
    }

    internal sealed record Note(string Text, bool KeepsOthers) : ICommand<bool>;

    internal sealed class Notes : IApply<Note, bool>
    {
        public List<string> Texts { get; init; } = [];

        public bool Apply(Note command, long index)
        {
            Texts.RemoveAll(_ => !command.KeepsOthers);
            Texts.Add(command.Text);
            return true;
        }
    }
}
