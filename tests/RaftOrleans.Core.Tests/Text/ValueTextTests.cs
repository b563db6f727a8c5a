namespace RaftOrleans.Core.Tests;

public sealed class ValueTextTests
{
    [Theory]
    [InlineData("0.3", 0.3)]
    [InlineData("30%", 0.3)]
    [InlineData("1", 1)]
    [InlineData("100%", 1)]
    [InlineData("0", 0)]
    public void A_share_is_a_fraction_or_percent(string text, double share) => Assert.Equal(share, ValueText.Share(text));

    [Theory]
    [InlineData("")]
    [InlineData("%")]
    [InlineData("1.1")]
    [InlineData("101%")]
    [InlineData("-0.1")]
    [InlineData("NaN")]
    [InlineData("half")]
    public void Texts_that_are_no_share_are_rejected(string text) => Assert.Null(ValueText.Share(text));
}
