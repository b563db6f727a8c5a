using System.Diagnostics;

namespace RaftOrleans.Silo.Tests;

/// <summary>A long test that makes network namespaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class NetworkNamespaceFactAttribute : FactAttribute
{
    /// <summary>Tests are discovered in parallel, and two trials at once would use the same name.</summary>
    private static readonly Lazy<bool> AreAvailable = new(CanMake);

    public NetworkNamespaceFactAttribute() => Skip = LongTests.Reason
        ?? (!OperatingSystem.IsLinux() ? "only Linux has network namespaces"
            : !Environment.IsPrivilegedProcess ? "only root can make network namespaces"
            : !AreAvailable.Value ? "this machine cannot make network namespaces, or has no iproute2"
            : null);

    private static bool CanMake()
    {
        string name = $"raft-{Environment.ProcessId}";
        try
        {
            using Process add = Process.Start("ip", ["netns", "add", name]);
            add.WaitForExit();
            using Process remove = Process.Start("ip", ["netns", "del", name]);
            remove.WaitForExit();
            return add.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
