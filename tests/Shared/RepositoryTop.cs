namespace RaftOrleans.Tests;

/// <summary>Where the files of the repository are that are not copied beside the tests.</summary>
internal static class RepositoryTop
{
    /// <summary>The build output of another project, which has that project's own dependencies and settings.</summary>
    /// <remarks><c>eng/compile-ahead.sh</c> makes copies that start faster, and <c>RAFT_TEST_PROGRAMS</c> chooses them.</remarks>
    public static string OutputOf(string project)
    {
        DirectoryInfo tests = new(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Environment.GetEnvironmentVariable("RAFT_TEST_PROGRAMS") is { Length: > 0 } programs
            ? Path.Combine(programs, project)
            : Path.Combine(tests.Parent!.Parent!.FullName, project, tests.Name);
    }

    /// <summary>The directory that holds RaftOrleans.sln, above the built tests.</summary>
    /// <exception cref="DirectoryNotFoundException">They were copied to somewhere else.</exception>
    public static string Find()
    {
        for (DirectoryInfo? directory = new(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "RaftOrleans.sln")))
            {
                return directory.FullName;
            }
        }

        throw new DirectoryNotFoundException($"no directory above {AppContext.BaseDirectory} holds RaftOrleans.sln");
    }
}
