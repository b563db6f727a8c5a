namespace RaftOrleans.SystemTests.Guide;

[Tier(Tier.Long)]
public sealed class GuideStepTests
{
    [Theory]
    [InlineData("", "$ a\nn1  42", 0, "n1 42\n", true)]
    [InlineData("", "$ a\nn1 42", 0, "n2 42", false)]
    [InlineData("", "$ a\nn1 42", 0, "n1 42\nwarning", false)]
    [InlineData("", "$ a", 0, "warning", false)]
    [InlineData("", "$ a\nn1 42", 1, "n1 42", false)]
    [InlineData("", "$ a # fails\nerror", 1, "error", true)]
    [InlineData("", "$ a # fails\nerror", 0, "error", false)]
    [InlineData("", "$ a\nfirst\n...\nlast", 0, "first\n2\n3\nlast", true)]
    [InlineData("", "$ a\nfirst\n...\nlast", 0, "first\n2\nnot last", false)]
    [InlineData("<!-- varies: n\\d -->\n", "$ a\nn1 42", 0, "n2 42", true)]
    [InlineData("<!-- varies: n\\d -->\n", "$ a\nn1 42", 0, "n2 43", false)]
    [InlineData("<!-- unordered -->\n", "$ a\nLeader\nFollower", 0, "Follower\nLeader", true)]
    [InlineData("<!-- unordered -->\n", "$ a\nLeader\nFollower", 0, "Leader\nLeader", false)]
    public void Output_may_differ_only_as_the_page_declares(string comments, string block, int exitCode, string printed, bool isAccepted) =>
        Assert.Equal(isAccepted, Assert.Single(GuideStep.In($"Text.\n\n{comments}```console\n{block}\n```\n")).Accepts(exitCode, printed));
}
