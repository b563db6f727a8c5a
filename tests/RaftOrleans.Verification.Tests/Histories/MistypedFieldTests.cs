namespace RaftOrleans.Verification.Tests;

public sealed class MistypedFieldTests
{
    [Theory]
    [InlineData("""{"client":0,"f":"write","key":"x","value":1,"call":10,"Ret":14,"type":"ok"}""", "ret")]
    [InlineData("""{"client":0,"f":"cas","key":"x","form":1,"value":2,"call":10,"ret":14,"type":"ok"}""", "from")]
    public void A_mistyped_field_is_rejected(string line, string meant) => Assert.EndsWith(
        $"did you mean {meant}?", Assert.Throws<HistoryFormatException>(() => HistoryText.Parse(line)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_remarks_of_other_programs_are_ignored()
    {
        const string line = """{"client":0,"f":"write","key":"x","value":1,"call":10,"ret":14,"type":"ok","time":3,"ref":1,"n":2,"":0}""";

        Assert.Equal(14, Assert.Single(HistoryText.Parse(line).Operations).Return);
    }
}
