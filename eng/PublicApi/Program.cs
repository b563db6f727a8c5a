using RaftOrleans.PublicApi;

try
{
    return args switch
    {
        ["check", var top] => Check(top),
        ["list", var top, var commit, var built] => List(top, commit, built),
        _ => Fail("usage: check <top> | list <top> <commit> <its built tree>; eng/public-api.sh runs both"),
    };
}
catch (IOException error)
{
    return Fail($"{error.Message} Build the solution first.");
}
catch (InvalidDataException error)
{
    return Fail(error.Message);
}

static int Check(string top)
{
    List<Release> releases = Releases.Read(ReleaseCheck.DirectoryOf(top));
    int members = releases.SelectMany(release => release.Assemblies.Values)
        .SelectMany(assembly => assembly.Types.Values)
        .Sum(type => type.Members.Count);
    if (members == 0)
    {
        return Fail($"{ReleaseCheck.DirectoryOf(top)} lists no release.");
    }

    (string[] differences, string[] errors) = ReleaseCheck.Run(top, releases, SourceTree.Read(top, Path.Combine(top, "artifacts")));
    Array.ForEach(errors, Console.WriteLine);
    Console.WriteLine(
        $"public API: {members} members of {releases.Count} releases, {differences.Length} differences, {errors.Length} errors");
    return errors.Length == 0 ? 0 : 1;
}

static int List(string top, string commit, string built)
{
    List<Release> releases = Releases.Read(ReleaseCheck.DirectoryOf(top));
    Release listed = new(commit, SourceTree.Read(built, Path.Combine(built, "artifacts")));
    int known = releases.FindIndex(release => release.Commit == commit);
    if (known < 0)
    {
        releases.Add(listed);
    }
    else
    {
        releases[known] = listed;
    }

    Releases.Write(ReleaseCheck.DirectoryOf(top), releases);
    return 0;
}

static int Fail(string message)
{
    Console.Error.WriteLine(message);
    return 2;
}
