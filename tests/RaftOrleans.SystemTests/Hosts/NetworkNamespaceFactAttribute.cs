namespace RaftOrleans.SystemTests;

/// <summary>A test that makes network namespaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class NetworkNamespaceFactAttribute : FactAttribute
{
    /// <summary>Tests are discovered in parallel, and two trials at once would use the same name.</summary>
    private static readonly Lazy<bool> AreAvailable = new(static () => Task.Run(CanMakeAsync).GetAwaiter().GetResult());

    public NetworkNamespaceFactAttribute() => Skip =
        !OperatingSystem.IsLinux() ? "only Linux has network namespaces"
        : !Environment.IsPrivilegedProcess ? "only root can make network namespaces"
        : Tools.WhyNot("ip") ?? (AreAvailable.Value ? null : "this machine cannot make network namespaces");

    private static async Task<bool> CanMakeAsync()
    {
        string name = $"raft-{Environment.ProcessId}";
        (int exitCode, _) = await TestProcess.RunAsync(["ip", "netns", "add", name]);
        await TestProcess.RunAsync(["ip", "netns", "del", name]);
        return exitCode == 0;
    }
}
