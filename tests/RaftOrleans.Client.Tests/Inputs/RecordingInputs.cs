using System.Buffers;
using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;
using static RaftOrleans.Lab.WorldCommand;

namespace RaftOrleans.Client.Tests;

/// <summary>Recordings and runs of the search: shown, opened, replayed and reported.</summary>
internal sealed class RecordingInputs : InputReader
{
    private const string Group = "default";

    public override Task<IReadOnlyList<byte[]>> SamplesAsync()
    {
        FailingRun run = KnownRuns.Find(BrokenRule.Find("11")!)!;
        SearchPlan faulty = run.Plan with { Faults = FaultKinds.All, FaultInterval = TimeSpan.FromMilliseconds(100), Schedule = null };
        RecordedGuests guests = new("node", ["""{"wake":5,"role":"leader","term":1}""", """{"role":"leader","term":1}"""]);
        RecordedState state = new()
        {
            Name = "Hall",
            Empty = "{}",
            Sent = [new SentMessage(1, "Reserve {}", IsQuery: false, 1)],
            Applied = [new AppliedMessage(2, "Reserve {}", "{}", new TextChange(1, "\"a\":1", 1))],
        };
        return Task.FromResult<IReadOnlyList<byte[]>>(Utf8(
            run.ToJson(),
            (run with { Plan = faulty }).ToJson(),
            (run with { Broken = null, Guest = guests }).ToJson(),
            (run with { State = state }).ToJson(),
            RunRecording.Of(run).ToJson(),
            Record(ClientCommands()),
            Record(FaultCommands())));
    }

    public override async Task<string?> FeedAsync(byte[] input)
    {
        if (TakesLong(input))
        {
            return null;
        }

        string file = Save("input.json", input);
        string? opened = await RunAsync(new OpenCommands(), ["open", file, "--do", "status", "--do", "pending", "--do", "log n1"]);
        string? shown = await RunAsync(new SteppingCommands(), ["record", "show", file]);
        string? replayed = await RunAsync(new SearchCommands(), ["replay", file, "--report", PathOf("")]);
        CheckPictures();
        return shown is null || replayed is null ? opened : opened ?? replayed;
    }

    /// <summary>A valid file may describe a run of years, which no command interrupts.</summary>
    private static bool TakesLong(byte[] input)
    {
        using LineBudget budget = new();
        try
        {
            string text = TextFile.Decode(input);
            OpenedRun.Open(text, null, budget);
            FailingRun.Parse(text).Repeat(budget);
        }
        catch (Exception failure) when (budget.IsSpent || failure is LabException or TextFormatException)
        {
            // The commands report the errors of the reader.
        }

        return budget.IsSpent;
    }

    private static string Record(IEnumerable<WorldCommand> commands)
    {
        OpenedRun run = OpenedRun.Open(
            new RunRecording { Seed = 1, World = WorldOptions.Default, Commands = [], Events = 0, Time = TimeSpan.Zero, EventHash = "0" });
        run.Do(new CreateGroup(new GroupSpecification { Name = Group, Nodes = 3, Logs = new Dictionary<int, IReadOnlyList<long>> { [1] = [1] } }));
        run.Do(new Campaign(Group, 1, Forced: true));
        foreach (WorldCommand command in commands)
        {
            run.World.RunUntil(run.World.Now + TimeSpan.FromMilliseconds(10));
            run.Do(command);
        }

        run.Do(new Campaign(Group, 1, Forced: true));
        run.World.RunUntil(() => run.World.Pending.Any(pending => run.World.WhyNotDrop(pending.Id) is null), TimeSpan.FromSeconds(1));
        long message = run.World.Pending.First(pending => run.World.WhyNotDrop(pending.Id) is null).Id;
        run.Do(new Duplicate(Group, message));
        run.Do(new Hold(Group, message, TimeSpan.FromMilliseconds(5)));
        run.Do(new Fire(Group, 3));
        run.World.RunUntil(run.World.Now + TimeSpan.FromMilliseconds(50));
        return run.Recording.ToJson();
    }

    private static WorldCommand[] ClientCommands()
    {
        ArrayBufferWriter<byte> raw = new();
        MessageCodec.Encode(new TimeoutNow(NodeId.Outside(1), NodeId.Of(2), 1), raw);
        return
        [
            new Propose(Group, 1, KeyValueCommand.Set("x", "1").ToArray()),
            new Read(Group, 1, KeyValueQuery.Get("x").ToArray(), ReadConsistency.Linearizable, TimeSpan.Zero, 0),
            new WorldCommand.Request(Group, 1, new OpenSessionRequest(TimeSpan.FromSeconds(1))),
            new TakeSnapshot(Group, 1),
            new AddNode(Group),
            new WorldCommand.Request(Group, 1, new MembershipRequest(new MembershipChange { Learners = [NodeId.Of(4)] })),
            new Raw(Group, raw.WrittenSpan.ToArray()),
            new WorldCommand.Request(Group, 1, new TransferRequest(NodeId.Of(2))),
            new StepDown(Group, 2),
        ];
    }

    private static WorldCommand[] FaultCommands() =>
    [
        new Partition(Group, [[1, 2], [3]]),
        new WorldCommand.Shape(Group, default, 1),
        new WorldCommand.Isolate(Group, 1),
        new Cut(Group, 1, 2, OneWay: true),
        new Clog(Group, 1, 3, OneWay: false, IsRelease: false),
        new Heal(Group),
        new SetLink(Group, 1, 2, new LinkFaults(Drop: 0.1, Delay: TimeSpan.FromMilliseconds(1)), OneWay: false),
        new SetDisk(Group, 2, new DiskFaults(Latency: TimeSpan.FromMilliseconds(1))),
        new SetClock(Group, 2, new ClockFaults(TimeSpan.FromMilliseconds(1), 0.1)),
        new Slow(Group, 2, TimeSpan.FromMilliseconds(1)),
        new Process(Group, 2, ProcessAction.Crash),
        new Wipe(Group, 2),
    ];

    /// <summary>Stops a run after a number of events.</summary>
    private sealed class LineBudget : TextWriter
    {
        private int _left = 4_000;

        public bool IsSpent => _left < 0;

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(StringBuilder? value)
        {
            if (--_left < 0)
            {
                throw new OperationCanceledException();
            }
        }
    }
}
