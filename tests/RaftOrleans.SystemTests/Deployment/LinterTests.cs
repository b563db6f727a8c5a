namespace RaftOrleans.SystemTests.Deployment;

[Tier(Tier.Long)]
public sealed class LinterTests
{
    [ToolFact("actionlint")]
    public async Task Actionlint_accepts_the_workflows()
    {
        string[] workflows = Directory.GetFiles(Manifest.PathOf(".github/workflows"));

        Assert.NotEmpty(workflows);
        Assert.Equal("", await TestProcess.SucceedAsync(["actionlint", .. workflows], RepositoryTop.Find()));
    }

    [ToolFact("shellcheck")]
    public async Task Shellcheck_accepts_the_scripts()
    {
        string[] folders = ["bench", "eng", "samples"];
        string[] scripts =
            [.. folders.SelectMany(static folder => Directory.GetFiles(Manifest.PathOf(folder), "*.sh", SearchOption.AllDirectories))];

        Assert.NotEmpty(scripts);
        Assert.Equal("", await TestProcess.SucceedAsync(
            ["shellcheck", "--severity=warning", "--external-sources", "--source-path=SCRIPTDIR", ".ci/run", .. scripts],
            RepositoryTop.Find()));
    }
}
