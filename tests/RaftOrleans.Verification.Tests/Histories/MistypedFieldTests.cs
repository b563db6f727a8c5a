namespace RaftOrleans.Verification.Tests;

public sealed class MistypedFieldTests
{
    [Theory]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"Ret":14,"type":"ok"}""", "ret")]
    [InlineData("""{"client":0,"f":"cas","key":"x","form":1,"value":2,"call":10,"ret":14,"type":"ok"}""", "from")]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"Type":"fail"}""", "type")]
    [InlineData("""{"client":0,"f":"read","key":"x","call":10,"ret":14,"type":"ok","out":null,"Found":true}""", "found")]
    public void A_mistyped_field_is_rejected(string line, string meant) => Assert.EndsWith(
        $"did you mean {meant}?", Assert.Throws<HistoryFormatException>(() => HistoryText.Parse(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"retn":14,"type":"ok"}""", "retn")]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"return":14,"status":"ok"}""", "return")]
    public void An_answer_whose_time_may_have_another_name_is_rejected(string line, string unknown)
    {
        HistoryFormatException refusal = Assert.Throws<HistoryFormatException>(() => HistoryText.Parse(line));

        Assert.Equal("ret", refusal.Field);
        Assert.Contains($"the unknown field '{unknown}'", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"type":"ok"}""")]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"ret":null,"type":"ok","node":2}""")]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"type":"info","error":"timeout"}""")]
    [InlineData("""{"client":0,"f":"cas","key":"x","from":1,"form":"short","value":2,"call":10,"ret":null}""")]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10}""")]
    public void An_operation_without_an_answer_stays_open(string line) =>
        Assert.True(Assert.Single(HistoryText.Parse(line).Operations).IsOpen);

    [Fact]
    public void The_remarks_of_other_programs_are_ignored()
    {
        const string line = """{"client":0,"f":"write","key":"x","value":1,"call":10,"ret":14,"type":"ok","time":3,"ref":1,"n":2,"":0}""";

        Assert.Equal(14, Assert.Single(HistoryText.Parse(line).Operations).Return);
    }
}
