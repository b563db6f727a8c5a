using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Guide;

/// <summary>The commands of the guide print what its pages show. eng/packages.sh runs those that need the packages.</summary>
[Tier(Tier.Long)]
public sealed class GuideTests(ITestOutputHelper output)
{
    internal static readonly string Folder = Path.Combine(RepositoryTop.Find(), "docs", "guide");

    private const string FirstApplication = "08-first-application.md";
    private const string MovingIn = "09-move-grains-in.md";
    private const string Variants = "15-change-raft.md";

    private static readonly string[] Laboratory =
        ["02-break-a-group.md", "03-write-a-scenario.md", "06-run-a-study.md", "07-teach.md", "../../README.md"];

    internal static readonly string[] Cluster =
        ["11-run-three-silos.md", "12-when-something-fails.md", "13-back-up-and-restore.md", "14-upgrade.md"];

    [Fact]
    [Tier(Tier.Quick)]
    public void No_page_with_commands_is_left_out() => Assert.Empty(Directory.GetFiles(Folder, "*.md")
        .Where(static page => File.ReadLines(page).Contains("```console"))
        .Select(Path.GetFileName)
        .Except([.. Laboratory, FirstApplication, MovingIn, Variants, .. Cluster]));

    [NetworkNamespaceFact]
    [Tier(Tier.Gate)]
    public Task The_laboratory_works_as_shown() => FollowAsync(output, Laboratory);

    [NetworkNamespaceFact]
    public Task The_first_application_works_as_shown() => FollowAsync(output, [FirstApplication]);

    [NetworkNamespaceFact]
    public Task Grains_move_in_as_shown() => FollowAsync(output, [MovingIn], $$"""
        carts='{{RepositoryTop.OutputOf("Carts")}}'
        dotnet() { [ "${*:1:4}" = 'run --project samples/Carts --' ] && command dotnet "$carts/Carts.dll" --contentRoot "$carts" "${@:5}"; }
        """);

    [NetworkNamespaceFact]
    public Task A_variant_works_as_shown() => FollowAsync(output, [Variants], $"""
        cp '{RepositoryTop.Find()}'/samples/Variants/*.* .
        """);

    internal static async Task FollowAsync(ITestOutputHelper output, string[] pages, string preparation = "")
    {
        await using GuideTerminal terminal = new(output);
        await terminal.FollowAsync(pages, preparation);
    }
}

[Collection(Clusters.InContainers)]
[Tier(Tier.Long)]
public sealed class GuideClusterTests(ITestOutputHelper output)
{
    [NetworkNamespaceFact]
    public Task A_failure_a_restore_and_an_upgrade_work_as_shown() => GuideTests.FollowAsync(output, GuideTests.Cluster);
}
