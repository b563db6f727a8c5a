namespace RaftOrleans.SystemTests;

/// <summary>Starts the programs of this repository, each from its own build output.</summary>
internal static class Programs
{
    /// <summary>Lets a silo take free ports; means nothing in the simulated world.</summary>
    public const string FreeOrleansPorts = "--Orleans:Endpoints:SiloPort=0 --Orleans:Endpoints:GatewayPort=0";

    /// <summary>The command that runs a project. Spaces separate the arguments.</summary>
    public static string[] Command(string project, string arguments = "") =>
    [
        "dotnet", Path.Combine(RepositoryTop.OutputOf(project), project == "RaftOrleans.Client" ? "raft.dll" : $"{project}.dll"),
        .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries),
    ];

    /// <summary>Starts the host.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="file">The text of silo.json, or null for the one beside the program.</param>
    /// <param name="environment">Further environment variables.</param>
    public static TestProcess StartHost(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        new(Command("RaftOrleans.Silo", arguments), file: file is null ? null : ("silo.json", file), environment: environment);

    /// <summary>Starts the host on free ports.</summary>
    public static TestProcess StartFree(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        StartHost($"--port 0 --node-ports 0 {FreeOrleansPorts} {arguments}", file, environment);

    /// <summary>Starts the host on free ports with the simulated world, which takes a third of the time: for what is the same in both.</summary>
    public static TestProcess StartSimulated(string arguments = "", string? file = "{}", params (string Name, string Value)[] environment) =>
        StartFree($"--world simulated {arguments}", file, environment);

    /// <summary>Starts a silo that an application has made with the library.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="file">The text of appsettings.json.</param>
    public static TestProcess StartLibrary(string arguments, string file) =>
        new(Command("RaftOrleans.LibrarySilo", arguments), file: ("appsettings.json", file));

    public static TestProcess StartConsole(string arguments, params (string Name, string Value)[] environment) =>
        new(Command("RaftOrleans.Client", arguments), environment: environment);

    /// <summary>Starts a project as a container does, with all settings in the environment.</summary>
    /// <param name="within">The command that runs another one on the container's host.</param>
    /// <param name="project">The name of the project.</param>
    /// <param name="environment">Its settings.</param>
    public static TestProcess StartContainer(IReadOnlyList<string> within, string project, IReadOnlyDictionary<string, string> environment) =>
        new([.. within, .. Command(project)], environment: [.. environment.Select(static variable => (variable.Key, variable.Value))]);

    /// <summary>Starts a sample, and waits until it serves HTTP on a free port.</summary>
    /// <param name="project">The name of its project.</param>
    /// <param name="directory">Where it starts.</param>
    /// <param name="settings">Its command line.</param>
    public static async Task<TestProcess> StartSampleAsync(string project, string directory, params string[] settings)
    {
        TestProcess sample = new([.. Command(project, "--urls=http://127.0.0.1:0"), .. settings], directory);
        try
        {
            await sample.ReadyAsync();
            return sample;
        }
        catch
        {
            await sample.DisposeAsync();
            throw;
        }
    }
}
