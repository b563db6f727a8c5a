using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

public sealed class DiagnosticTests
{
    [Theory]
    [InlineData("", null, null)]
    [InlineData("the write failed", "the disk is full", "try again; it is safe, because it has an id")]
    [InlineData("there is no command 'stauts'", null, "did you mean 'status'?")]
    [InlineData("the leader's write failed", "the follower's disk is full, because it is small", null)]
    [InlineData("nodes is 7; it must be 1 to 5", null, "correct it")]
    [InlineData("nodes is 7; it must be 1 to 5; and name is empty", null, null)]
    [InlineData("n1 has committed entry 3; but n2 has another", null, null)]
    [InlineData("the write failed", "there was no leader; only 1 of 3 voters is running", "restart one")]
    [InlineData("the file was written", null, "commit it")]
    [InlineData("the class is unknown", null, "declare it")]
    [InlineData("a value would be lost", null, "store it in a field")]
    [InlineData("there is no key 'a, because b; try c'", null, null)]
    [InlineData("there is no key 'it's late, because b; try c'", null, null)]
    [InlineData("nothing changed", "'x' holds \"a\\\"; try b\"", null)]
    [InlineData("the file is compressed", null, "unpack it first")]
    [InlineData("this silo refuses to crash", "that is a fault", "to allow faults, change a setting")]
    [InlineData("n1 is down (crashed; restart it)", null, null)]
    public void A_message_keeps_its_parts_when_it_travels_as_one_string(string what, string? cause, string? hint)
    {
        Diagnostic sent = new(what, cause, hint);

        Assert.Equal(sent, Diagnostic.Parse(sent.ToString()));
    }

    [Fact]
    public void One_of_several_errors_is_not_the_hint_of_another() =>
        Assert.Null(Diagnostic.Parse(Diagnostic.All(["from is empty", "to is empty", "load is 0"])).Hint);

    [Fact]
    public void An_inner_failure_becomes_the_cause_and_keeps_its_hint()
    {
        Diagnostic message = Diagnostic.Parse(Diagnostic.Because("cannot read the log", "The node has crashed; restart it."));

        Assert.Equal(
            ["error: Cannot read the log.", "  cause: The node has crashed.", "  hint: Restart it. See `raft status`."],
            message.Lines(advice: "see `raft status`"));
        Assert.Equal("Cannot read the log, because the node has crashed. Restart it.", message.Paragraph());
    }

    [Fact]
    public void What_the_user_typed_stays_whole_and_hides_no_other_joint() => Assert.Equal(
        ["error: old; use v2.yaml is unreadable.", "  cause: The folder a, because b is locked.", "  hint: Try again."],
        Diagnostic.Parse(
            "old; use v2.yaml is unreadable, because the folder a, because b is locked; try again",
            ["old; use v2.yaml", "a, because b", "because", "try", ""]).Lines());

    [Fact]
    public void The_cause_of_a_cause_gets_a_sentence_of_its_own()
    {
        Diagnostic message = Diagnostic.Parse("the write failed, because n1 has stopped, because its disk is full");

        Assert.Equal(["error: The write failed.", "  cause: n1 has stopped.", "  cause: Its disk is full."], message.Lines());
        Assert.Equal("The write failed, because n1 has stopped. The reason is that its disk is full.", message.Paragraph());
    }

    [Theory]
    [InlineData("n1 leads")]
    [InlineData("raft get has no such option")]
    [InlineData("out already exists")]
    [InlineData("steady does not hold")]
    [InlineData("mine.yaml: line 2 is empty")]
    public void A_name_gets_no_capital(string clause) => Assert.Equal($"{clause}.", Prose.Sentence(clause));

    [Theory]
    [InlineData(ProposalOutcome.NotLeader)]
    [InlineData(ProposalOutcome.Busy)]
    [InlineData(ProposalOutcome.Dropped)]
    [InlineData(ProposalOutcome.SessionExpired)]
    public void A_command_that_was_not_applied_has_a_cause_and_a_hint(ProposalOutcome outcome)
    {
        Diagnostic message = Diagnostic.Parse((ProposalAnswer.Unknown(NodeId.None) with { Outcome = outcome }).Describe("shop"));

        Assert.NotNull(message.Cause);
        Assert.NotNull(message.Hint);
    }
}
