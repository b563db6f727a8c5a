namespace RaftOrleans.Lab.Tests;

/// <summary>The words and facts with which a file follows changes of members.</summary>
public sealed class MemberWordTests
{
    private const string Start = "exact: true\nsteps:\n  - campaign: n1\n  - when: { leader: agreed }\n  - wait: 50ms\n";
    private const string Remove = "members: { remove: n3 }";

    [Theory]
    [InlineData(true, "crash: removed", "expect: { process: { of: all, is: running } }")]
    [InlineData(true, Remove, "crash: removed", "expect: { process: { of: n3, is: crashed } }", "set: { key: x, value: 1 }")]
    [InlineData(true, Remove, "members: { remove: n2 }", "set: { key: x, value: 1 }", "expect: { value: { key: x, is: 1, of: members } }")]
    [InlineData(true, Remove, "set: { key: x, value: 1 }", "expect: { logs: { equal: members } }")]
    [InlineData(false, Remove, "set: { key: x, value: 1 }", "expect: { logs: { equal: [n1, n3] } }")]
    [InlineData(false, "expect: { value: { key: x, is: 99, of: removed } }")]
    [InlineData(false, "crash: n2", "expect: { logs: { equal: members } }")]
    [InlineData(true, "addNode: N", "members: { add: N }", "expect: { membership: settled }")]
    [InlineData(false, "addNode: N", "crash: N", "members: { add: N }", "expect: { membership: settled }")]
    [InlineData(true, "pick: { removed: n2 }", "crash: removed", "expect: { process: { of: n2, is: crashed } }")]
    public void A_file_holds_or_fails(bool holds, params string[] steps)
    {
        ScenarioResult result =
            ScenarioRunner.RunSimulated(ScenarioFile.Parse(Start + string.Concat(steps.Select(static step => $"  - {step}\n")), "words"));

        Assert.Null(result.Stopped);
        Assert.Equal(holds, result.Held);
    }
}
