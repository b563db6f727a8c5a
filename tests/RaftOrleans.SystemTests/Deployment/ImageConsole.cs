namespace RaftOrleans.SystemTests.Deployment;

/// <summary>The command raft, in the folders that the Dockerfiles give it.</summary>
internal static class ImageConsole
{
    /// <summary>Runs it on the first host, with one variable of that container.</summary>
    /// <returns>What it printed.</returns>
    public static async Task<string> RunAsync(ContainerNetwork network, string variable, params string[] arguments)
    {
        string console = Directory.CreateDirectory(network.PathOf("console/bin")).Parent!.FullName;
        File.Copy(Manifest.PathOf("eng/raft-in-image.sh"), $"{console}/bin/raft");
        File.CreateSymbolicLink($"{console}/raft.dll", Programs.Command("RaftOrleans.Client")[1]);
        return (await TestProcess.RunAsync([.. network.Enter(0), "env", variable, $"{console}/bin/raft", .. arguments])).Printed;
    }
}
