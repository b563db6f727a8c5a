using System.Text;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Gate)]
public class FrozenProcessTests
{
    [FreezeFact]
    public void A_pause_freezes_the_program_behind_a_start_script()
    {
        // The command after the inner shell keeps the outer one from replacing itself.
        using ChildProgram script = ChildProgram.Start(["sh", "-c", "sh -c 'echo $$; read line; echo $line'; true"]);
        string inner = ReadLine(script);

        using FrozenProcess frozen = FrozenProcess.TryFreeze(script.Id)!;
        bool isStopped = SpinWait.SpinUntil(() => StateOf(inner).StartsWith('T'), TimeSpan.FromSeconds(30));
        script.Write("awake\n"u8);
        frozen.Continue();

        Assert.True(isStopped);
        Assert.Equal("awake", ReadLine(script));
    }

    [FreezeFact]
    public void Ps_knows_the_parent_of_a_process()
    {
        using ChildProgram child = ChildProgram.Start(["sh", "-c", "read line"]);

        Assert.Contains((child.Id, Environment.ProcessId), ProcessTree.AskPs());
    }

    [FreezeFact]
    public void A_process_that_has_ended_cannot_be_frozen()
    {
        using ChildProgram child = ChildProgram.Start(["sh", "-c", "true"]);
        Assert.Equal("exited with code 0", child.DescribeEnd());

        Assert.Null(FrozenProcess.TryFreeze(child.Id));
    }

    [FreezeFact]
    public void The_pause_of_a_crashed_node_is_not_counted()
    {
        MaelstromOptions options = new()
        {
            Command = ["sh", "-c", """read init; echo ready >&2; echo '{"src":"n0","dest":"c0","body":{"type":"init_ok"}}'; cat >/dev/null"""],
            Nodes = 1,
            Faults = FaultKinds.Crashes | FaultKinds.Pauses,
            Time = TimeSpan.FromMilliseconds(200),
            FaultTime = TimeSpan.FromMilliseconds(200),
            RecoveryTime = TimeSpan.Zero,
            InitTime = TimeSpan.FromSeconds(60),
        };
        options = Enumerable.Range(1, 100).Select(seed => options with { Seed = seed }).First(seeded => MaelstromFaults.Plan(seeded) is
            [{ Kind: FaultKinds.Crashes } crash, { Kind: FaultKinds.Pauses } pause] && pause.From + (options.Time / 10) < crash.Until);

        MaelstromResult result = MaelstromRun.Execute(options, null, null, CancellationToken.None);

        Assert.Equal(FaultKinds.Crashes, Assert.Single(result.Faults).Kind);
        Assert.Equal(1, result.SkippedFaults);
        Assert.Equal(["ready", "(the node restarts)"], result.StandardError.Lines.Take(2).Select(line => line.Text));
    }

    private static string StateOf(string process)
    {
        using ChildProgram ps = ChildProgram.Start(["ps", "-o", "stat=", "-p", process]);
        return ReadLine(ps).Trim();
    }

    private static string ReadLine(ChildProgram program) => Encoding.ASCII.GetString(program.ReadLine()!.Value.Span);

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class FreezeFactAttribute : FactAttribute
    {
        public FreezeFactAttribute() => Skip = FrozenProcess.IsSupported ? Tools.WhyNot("ps") : "Windows cannot freeze processes";
    }
}
