namespace RaftOrleans.PublicApi;

/// <summary>A released commit, and the surface of each of its assemblies.</summary>
internal sealed record Release(string Commit, IReadOnlyDictionary<string, AssemblySurface> Assemblies);

/// <summary>
/// The folder of the released surfaces. <c>releases.txt</c> lists the commits, and each assembly has one <see cref="Listing"/> for all
/// of them. A line ends with the releases that have it, such as <c>@ a..c e g..</c>. The last range is open, so a new release leaves
/// most lines alone.
/// </summary>
internal static class Releases
{
    public const string AcceptedFile = "accepted.txt";

    private const string CommitsFile = "releases.txt";
    private const string Mark = " @ ";
    private const string Through = "..";

    /// <summary>The first line of a listing, because an assembly may offer nothing.</summary>
    private const string Heading = "assembly";

    /// <exception cref="InvalidDataException">A line names no release, or an unknown one.</exception>
    public static List<Release> Read(string directory)
    {
        string[] commits = File.ReadAllLines(Path.Combine(directory, CommitsFile));
        Dictionary<string, AssemblySurface>[] assemblies = [.. commits.Select(_ => new Dictionary<string, AssemblySurface>())];
        string[] files = Directory.GetFiles(directory, "*.txt");
        foreach (string file in files.Where(file => Path.GetFileName(file) is not (CommitsFile or AcceptedFile)))
        {
            IEnumerable<(int Release, string Text)> all = File.ReadLines(file).SelectMany(line => Parse(line, commits));
            foreach (IGrouping<int, string> lines in all.GroupBy(line => line.Release, line => line.Text))
            {
                assemblies[lines.Key].Add(Path.GetFileNameWithoutExtension(file), Listing.Read(lines.Where(line => line != Heading)));
            }
        }

        return [.. commits.Zip(assemblies, (commit, surfaces) => new Release(commit, surfaces))];
    }

    public static void Write(string directory, IReadOnlyList<Release> releases)
    {
        string[] commits = [.. releases.Select(release => release.Commit)];
        WriteLines(Path.Combine(directory, CommitsFile), commits);
        foreach (string assembly in releases.SelectMany(release => release.Assemblies.Keys).Distinct())
        {
            IEnumerable<string> lines = releases.Index()
                .SelectMany(release => LinesOf(release.Item, assembly).Select(line => (Line: line, Release: release.Index)))
                .GroupBy(x => x.Line, x => x.Release)
                .OrderBy(line => line.Key.Order, StringComparer.Ordinal)
                .Select(line => line.Key.Text + Mark + string.Join(' ', Ranges([.. line], commits)));
            WriteLines(Path.Combine(directory, assembly + ".txt"), lines);
        }
    }

    private static IEnumerable<ListingLine> LinesOf(Release release, string assembly) =>
        release.Assemblies.TryGetValue(assembly, out AssemblySurface? surface) ? Listing.Lines(surface).Prepend(new("", Heading)) : [];

    private static IEnumerable<string> Ranges(SortedSet<int> releases, string[] commits)
    {
        foreach (int first in releases.Where(release => !releases.Contains(release - 1)))
        {
            int last = releases.First(release => release >= first && !releases.Contains(release + 1));
            if (last == commits.Length - 1)
            {
                yield return commits[first] + Through;
            }
            else
            {
                yield return first == last ? commits[first] : commits[first] + Through + commits[last];
            }
        }
    }

    private static IEnumerable<(int Release, string Text)> Parse(string line, string[] commits)
    {
        int mark = line.LastIndexOf(Mark, StringComparison.Ordinal);
        if (mark < 0)
        {
            throw new InvalidDataException($"The line '{line}' names no release.");
        }

        string text = line[..mark];
        foreach (string range in line[(mark + Mark.Length)..].Split(' '))
        {
            string[] ends = range.Split(Through);
            int first = Array.IndexOf(commits, ends[0]);
            int last = ends[^1].Length == 0 ? commits.Length - 1 : Array.IndexOf(commits, ends[^1]);
            if (first < 0 || last < first)
            {
                throw new InvalidDataException($"The line '{line}' names releases that {CommitsFile} does not list in this order.");
            }

            for (int release = first; release <= last; release++)
            {
                yield return (release, text);
            }
        }
    }

    private static void WriteLines(string file, IEnumerable<string> lines) =>
        File.WriteAllText(file, string.Concat(lines.Select(line => line + "\n")));
}
