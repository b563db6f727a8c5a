using RaftOrleans.PublicApi;

try
{
    return args switch
    {
        ["check", var top] => Check(top),
        ["list", var top, var artifacts, var output] => List(top, artifacts, output),
        _ => Fail("usage: check <top> | list <top> <artifacts> <output>; eng/public-api.sh runs both"),
    };
}
catch (IOException error)
{
    return Fail($"{error.Message} Build the solution first.");
}

static int Check(string top)
{
    string directory = Path.Combine(top, "eng", "released");
    Dictionary<string, AssemblySurface> today = SourceTree.Read(top, Path.Combine(top, "artifacts"));
    string[] releases = [.. Directory.GetDirectories(directory).Order(StringComparer.Ordinal)];
    List<string> differences = [];
    int members = 0;
    foreach (string release in releases)
    {
        Dictionary<string, AssemblySurface> released = Directory.GetFiles(release, "*.txt")
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file), file => Listing.Read(File.ReadLines(file)));
        members += released.Values.SelectMany(assembly => assembly.Types.Values).Sum(type => type.Members.Count);
        differences.AddRange(Comparison.Differences(released, today).Select(difference => $"{Path.GetFileName(release)} {difference}"));
    }

    if (members == 0)
    {
        return Fail($"{directory} lists no release.");
    }

    string accepted = File.ReadAllText(Path.Combine(directory, "accepted.txt"));
    string changelog = File.ReadAllText(Path.Combine(top, "CHANGELOG.md"));
    string earlyBuilds = File.ReadAllText(Path.Combine(top, "UPGRADING-EARLY-BUILDS.md"));
    string[] errors = [.. AcceptedDifferences.Errors(differences, accepted, changelog + earlyBuilds)];
    Array.ForEach(errors, Console.WriteLine);
    Console.WriteLine($"public API: {members} members of {releases.Length} releases, {differences.Count} differences, {errors.Length} errors");
    return errors.Length == 0 ? 0 : 1;
}

static int List(string top, string artifacts, string output)
{
    Dictionary<string, AssemblySurface> assemblies = SourceTree.Read(top, artifacts);
    Directory.CreateDirectory(output);
    foreach ((string name, AssemblySurface assembly) in assemblies)
    {
        File.WriteAllText(Path.Combine(output, name + ".txt"), string.Concat(Listing.Write(assembly).Select(line => line + "\n")));
    }

    return 0;
}

static int Fail(string message)
{
    Console.Error.WriteLine(message);
    return 2;
}
