using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

public sealed class CourseRowsTests
{
    [Fact]
    public void A_row_is_printed_when_its_test_has_ended_and_an_interrupted_test_keeps_its_runs()
    {
        CourseTest[] tests = [.. Course.All[0].Tests.Take(2)];
        CourseTestResult passed = CourseRunner.Run(tests[0], seed: 1);
        using StringWriter output = new();
        CourseRows rows = new(new Terminal(new ConsoleHost { Out = output, Error = TextWriter.Null }), new() { Tests = tests, Seeds = 2 });

        rows.Add(passed);
        rows.Add(passed with { Test = tests[1], Failure = "no leader" });
        rows.Add(passed);
        string beforeEnd = output.ToString();
        rows.End();

        Assert.Matches($@"^{tests[1].Name} fails with seed 1\s+{tests[0].Name} .* 2/2 passed\s+$", beforeEnd);
        Assert.Matches($@"^{tests[1].Name} .* FAILED\s+$", output.ToString()[beforeEnd.Length..]);
    }
}
