using System.Globalization;
using System.Runtime.Versioning;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>Finds the descendants of a process on Unix. .NET can kill them, but has no way to list them.</summary>
[UnsupportedOSPlatform("browser")]
internal static class ProcessTree
{
    /// <summary>The process and its descendants, parents first; empty if the process does not exist.</summary>
    /// <exception cref="LabException">The processes cannot be listed.</exception>
    public static List<int> Of(int root)
    {
        // Containers often lack ps, and macOS lacks /proc.
        List<(int Id, int Parent)> all = [.. OperatingSystem.IsLinux() ? ReadProc() : AskPs()];
        ILookup<int, int> children = all.ToLookup(static process => process.Parent, static process => process.Id);
        List<int> tree = all.Exists(process => process.Id == root) ? [root] : [];
        for (int i = 0; i < tree.Count; i++)
        {
            tree.AddRange(children[tree[i]]);
        }

        return tree;
    }

    internal static IEnumerable<(int Id, int Parent)> AskPs()
    {
        using ChildProgram ps = ChildProgram.Start(["ps", "-A", "-o", "pid=", "-o", "ppid="]);
        while (ps.ReadLine() is { } line)
        {
            if (Encoding.ASCII.GetString(line.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var id, var parent])
            {
                yield return (Number(id), Number(parent));
            }
        }
    }

    private static IEnumerable<(int Id, int Parent)> ReadProc()
    {
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            // The line is "id (name) state parent ...", and the name may contain anything.
            if (int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out int id)
                && ReadStat(directory) is { Length: > 0 } stat)
            {
                yield return (id, Number(stat[stat.LastIndexOf(')')..].Split(' ')[2]));
            }
        }
    }

    private static string? ReadStat(string directory)
    {
        try
        {
            return File.ReadAllText(Path.Combine(directory, "stat"));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to another user.
            return null;
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
