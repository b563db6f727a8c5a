using RaftOrleans.PublicApi;

namespace RaftOrleans.Architecture.Tests;

/// <summary>The listings that all releases share.</summary>
public sealed class ReleasesTests : IDisposable
{
    private static readonly Release[] History =
    [
        Of("a", "T | class", "  Always()", "  Early()", "  Returns()"),
        Of("b", "T | class", "  Always()", "  Early()", "T+Nested | class", "  const At | = \"x @ y\""),
        Of("c", "brings B", "T | !sealed | class", "  Always()", "  Returns()", "  needs Always()"),
        Of("d"),
        new("e", new Dictionary<string, AssemblySurface>()),
    ];

    private readonly string _directory = Directory.CreateTempSubdirectory("releases-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Each_release_is_read_as_it_was_written()
    {
        Releases.Write(_directory, History);

        Assert.Equal(History.Select(Text), Releases.Read(_directory).Select(Text));
    }

    [Fact]
    public void A_member_stands_once_with_its_releases()
    {
        Releases.Write(_directory, History[..3]);

        Assert.Equal(
            ["  Always() @ a..", "  Early() @ a..b", "  Returns() @ a c..", "  needs Always() @ c.."],
            File.ReadLines(Path.Combine(_directory, "A.txt")).Where(line => line.Contains("()", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("U | class")]
    [InlineData("U | class @ z..")]
    [InlineData("U | class @ a..z")]
    [InlineData("U | class @ c..a")]
    public void A_line_without_known_releases_is_rejected(string line)
    {
        Releases.Write(_directory, History);
        File.AppendAllLines(Path.Combine(_directory, "A.txt"), [line]);

        Assert.Contains(line, Assert.Throws<InvalidDataException>(() => Releases.Read(_directory)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("9a84b8a", "RaftOrleans.Storage", "SyncNames() -> Void")]
    [InlineData("329683b", "RaftOrleans.Abstractions", "get_StopWarning() -> String")]
    public void The_check_fails_for_a_removed_member_of_a_release(string commit, string assembly, string member)
    {
        string directory = ReleaseCheck.DirectoryOf(Repository.Top);
        List<Release> releases = Releases.Read(directory);
        IReadOnlyDictionary<string, AssemblySurface> today = Releases.Read(directory)[^1].Assemblies;
        (string name, TypeSurface type) = today[assembly].Types.First(type => type.Value.Members.ContainsKey(member));
        string error = $"not accepted: {commit} {assembly}: {name}: {member} is gone";
        Assert.DoesNotContain(error, ReleaseCheck.Run(Repository.Top, releases, today).Errors);

        type.Members.Remove(member);

        Assert.Contains(error, ReleaseCheck.Run(Repository.Top, releases, today).Errors);
    }

    private static Release Of(string commit, params string[] lines) =>
        new(commit, new Dictionary<string, AssemblySurface> { ["A"] = Listing.Read(lines) });

    private static string Text(Release release) => string.Join(
        '\n', release.Assemblies.SelectMany(assembly => Listing.Write(assembly.Value).Prepend(assembly.Key)).Prepend(release.Commit));
}
