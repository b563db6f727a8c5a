using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Numbers in sentences.</summary>
public sealed class WordingTests
{
    [Theory]
    [InlineData(-20.2, -3.4, "n2 crashed from -20 to -3 s")]
    [InlineData(-3.4, -0.3, "n2 crashed from -3 to 0 s")]
    [InlineData(-0.4, -0.1, "n2 crashed just now")]
    [InlineData(-20.3, -20.1, "n2 crashed at -20 s")]
    [InlineData(-3.4, null, "n2 crashed since -3 s")]
    [InlineData(-0.4, null, "n2 crashed just now")]
    public void A_fault_says_when_it_was(double from, double? to, string expected) => Assert.Equal(expected, ChartsTexts.Shade("n2 crashed", from, to));

    [Theory]
    [InlineData(0, 0, "0 messages")]
    [InlineData(1, 1, "1 message")]
    [InlineData(1200, 1200, "1,200 messages")]
    [InlineData(1, 1200, "1 of 1,200 messages; zoom in to see the others")]
    public void Messages_are_counted(int shown, int all, string expected) => Assert.Equal(expected, SpaceTimeTexts.Shown(shown, all));
}
