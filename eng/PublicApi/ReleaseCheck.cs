namespace RaftOrleans.PublicApi;

/// <summary>The comparison of today's assemblies with every release.</summary>
/// <param name="Differences">All differences, including the accepted ones.</param>
/// <param name="Errors">Why the check fails, one line each.</param>
internal sealed record ReleaseCheck(string[] Differences, string[] Errors)
{
    public static string DirectoryOf(string top) => Path.Combine(top, "eng", "released");

    public static ReleaseCheck Run(string top, IEnumerable<Release> releases, IReadOnlyDictionary<string, AssemblySurface> today)
    {
        string[] differences =
        [
            .. releases.SelectMany(release => Comparison.Differences(release.Assemblies, today).Select(line => $"{release.Commit} {line}")),
        ];
        string accepted = File.ReadAllText(Path.Combine(DirectoryOf(top), Releases.AcceptedFile));
        string changelog = File.ReadAllText(Path.Combine(top, "CHANGELOG.md"));
        string earlyBuilds = File.ReadAllText(Path.Combine(top, "docs", "reference", "early-builds.md"));
        return new ReleaseCheck(differences, [.. AcceptedDifferences.Errors(differences, accepted, changelog + earlyBuilds)]);
    }
}
