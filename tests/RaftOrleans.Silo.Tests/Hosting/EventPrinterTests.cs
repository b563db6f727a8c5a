using System.Threading.Channels;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

public sealed class EventPrinterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("silo-events-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Tier(Tier.Gate)]
    public Task A_new_group_is_told_beside_the_configured_one_however_many_there_are() => WithPrinterAsync([], async (lab, terminal) =>
    {
        for (int i = 0; i < EventPrinter.MaxGroups; i++)
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = $"a{i}", Nodes = 1 });
        }

        await terminal.UntilAsync("at most 16 groups");
        await lab.CreateGroupAsync(new GroupSpecification { Name = "late", Nodes = 1, NumberedNodes = true });
        await terminal.UntilAsync("[late] node 1 is the leader in term 1");
        await lab.Group("default").CrashAsync(NodeId.Of(3));
        await terminal.UntilAsync("  n3 crashed");
    });

    [Fact]
    [Tier(Tier.Gate)]
    public async Task One_node_is_followed_alone_and_each_has_a_file_of_limited_size()
    {
        string file = Path.Combine(_directory, "n1.log");
        await File.WriteAllBytesAsync(file, new byte[EventPrinter.MaxFileBytes]);

        await WithPrinterAsync([("Logs:Follow", "2"), ("Logs:Path", _directory)], async (lab, terminal) =>
        {
            await lab.Group("default").CrashAsync(NodeId.Of(1));
            await lab.Group("default").CrashAsync(NodeId.Of(2));
            Assert.DoesNotMatch("  n[13] ", await terminal.UntilAsync("n2 crashed"));
        });

        Assert.EndsWith("n1 crashed", File.ReadLines(file).Last(), StringComparison.Ordinal);
        Assert.Equal(EventPrinter.MaxFileBytes, new FileInfo($"{file}.old").Length);
    }

    [Fact]
    public void A_candidate_that_nobody_hears_gets_one_line_until_something_else_happens()
    {
        LabEvent stands = LabEvents.Of(new TraceEvent(TraceKind.RoleChanged, default, NodeId.Of(1), 2, Role.Candidate, default, 0, ""));
        LabEvent[] events = [stands, stands, LabEvents.Network(default, "Healed", ""), stands];

        Assert.Equal([true, false, true, true], events.Select(new Headlines().Admit).ToList());
    }

    [Fact]
    public void A_flood_is_counted_instead_of_printed()
    {
        using StringWriter output = new();
        LimitedLines lines = new(output);

        lines.Write(Enumerable.Repeat("flood", 130), TimeSpan.Zero);
        lines.Write(["later"], LimitedLines.Period);

        Assert.Equal(["flood", "... and 30 more; raft events shows them", "later", ""], output.ToString().Split(output.NewLine)[99..]);
    }

    private static async Task WithPrinterAsync((string, string)[] settings, Func<ILab, Terminal, Task> test)
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 1 });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await using Terminal terminal = new();
        using CancellationTokenSource stop = new();
        Task printing = new EventPrinter(lab, Given.Settings(settings), TimeSpan.Zero, terminal).RunAsync(stop.Token);
        try
        {
            await test(lab, terminal);
        }
        finally
        {
            await stop.CancelAsync();
            await printing;
        }
    }

    private sealed class Terminal : StringWriter
    {
        private readonly Channel<string?> _lines = Channel.CreateUnbounded<string?>();

        public override void WriteLine(string? value) => _lines.Writer.TryWrite(value);

        public override void WriteLine(ReadOnlySpan<char> buffer) => WriteLine(buffer.ToString());

        /// <summary>Reads on until a line has the text, and returns all that it has read.</summary>
        public async Task<string> UntilAsync(string text)
        {
            using CancellationTokenSource deadline = new(SiloRun.Deadline);
            string read = "";
            while (!read.Contains(text, StringComparison.Ordinal))
            {
                read += $"{await _lines.Reader.ReadAsync(deadline.Token)}\n";
            }

            return read;
        }
    }
}
