using RaftOrleans.PublicApi;

namespace RaftOrleans.Architecture.Tests;

public class AcceptedDifferencesTests
{
    private const string Changelog = "### What it can do\n\nRun is new.\n\n### Upgrade\n\n- Run is\n  gone.\n\n## Older\n\nRun is old.\n";

    [Theory]
    [InlineData("# Comment.\n\nreason: Two\n  lines.\nupgrade: Run is gone\nT.Run is gone\n", "")]
    [InlineData("reason: Why.\nupgrade: Run is gone\nT.* is gone", "")]
    [InlineData("", "not accepted: T.Run is gone")]
    [InlineData("reason: Why.\nupgrade: Run is gone\nT.Run is gone\nT.Run", "accepted, but no longer a difference: T.Run")]
    [InlineData("upgrade: Run is gone\nT.Run is gone", "accepted without a reason: T.Run is gone")]
    [InlineData("reason: Why.\nupgrade: Run is gone\nT.Run is gone\n\nreason: Left.\nupgrade: Run", "accepts no difference: reason: Left.")]
    public void Entries_and_differences_must_agree(string accepted, string error) =>
        Assert.Equal(error, string.Concat(AcceptedDifferences.Errors(["T.Run is gone"], accepted, Changelog)));

    [Theory]
    [InlineData("")]
    [InlineData("upgrade: \n")]
    [InlineData("upgrade: Run is new\n")]
    [InlineData("upgrade: Run is old\n")]
    public void An_entry_must_quote_the_upgrade_steps(string upgrade) => Assert.Equal(
        ["accepted without a quote from the upgrade steps of the changelog: T.Run is gone"],
        AcceptedDifferences.Errors(["T.Run is gone"], $"reason: Why.\n{upgrade}T.Run is gone", Changelog));
}
