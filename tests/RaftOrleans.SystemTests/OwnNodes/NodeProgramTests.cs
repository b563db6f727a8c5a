using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Gate)]
public class NodeProgramTests
{
    [PythonFact]
    public void A_program_that_ends_is_quoted_with_its_last_input_and_words()
    {
        using NodePrograms programs = new(["python3", "-c", "input(); raise SystemExit('the disk is gone')"]);

        GuestFailedException failure = Assert.Throws<GuestFailedException>(() => programs.Of("", NodeId.Of(1)).Handle(new GuestTimer(5)));

        Assert.Contains(
            "exited with code 1; its last input was {\"event\":\"timer\",\"now\":5}", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith("its last output: the disk is gone", failure.Message, StringComparison.Ordinal);
    }

    [PythonFact]
    public void Each_line_on_standard_error_gets_the_time_of_its_input_across_restarts()
    {
        using NodePrograms programs = Program("print(json.loads(line)['now'], end='', file=sys.stderr, flush=True)");
        IGuestNode node = programs.Of("", NodeId.Of(2));
        int[] seconds = [.. Enumerable.Range(1, 300)];

        foreach (int second in seconds)
        {
            // The clock of the node runs ahead of the world's.
            node.Handle(new GuestTimer(second + 7) { RunTime = TimeSpan.FromSeconds(second) });
        }

        programs.Restart();
        node.Handle(new GuestStart(0, "n2", ["n2"], 1, null) { RunTime = TimeSpan.FromSeconds(301) });

        Assert.Equal(
            [.. seconds.Select(second => $"{second} n2 {second + 7}"), "301 n2 (the node restarts)", "301 n2 0"],
            programs.ReadStandardError().Lines.Select(line => $"{line.Time.TotalSeconds} {line.Node} {line.Text}"));
    }

    [PythonFact]
    public void Only_the_last_lines_of_a_flood_are_kept()
    {
        using NodePrograms programs = Program("sys.stderr.write(''.join(f'{i}\\n' for i in range(30000)) + 'x' * 200000 + '\\n')");

        programs.Of("", NodeId.Of(1)).Handle(new GuestTimer(0));

        StandardErrorLog log = programs.ReadStandardError();
        Assert.Equal([("n1", 30_001L - StandardErrorLog.MaxLines)], log.Dropped);
        Assert.Equal(["29999", new string('x', 1_000) + "..."], log.Lines.TakeLast(2).Select(line => line.Text));
    }

    /// <summary>A node that runs a statement for each input, and then answers.</summary>
    private static NodePrograms Program(string statement) =>
        new([Python.Program, "-c", $"import json, sys\nfor line in sys.stdin: {statement}; print('{{}}', flush=True)"]);
}
