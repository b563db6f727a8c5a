namespace RaftOrleans.SideBySide;

/// <summary>What <c>/proc</c> knows of a process. The processor time includes its threads and the children that have exited.</summary>
internal sealed record ProcessStat(int Id, int Parent, bool IsZombie, double ProcessorSeconds)
{
    /// <summary>The unit of times in <c>/proc</c> on all platforms of .NET.</summary>
    public const double TicksPerSecond = 100;

    public static ProcessStat? Read(int id)
    {
        try
        {
            // The name before these fields may contain spaces and parentheses.
            string line = File.ReadAllText($"/proc/{id}/stat");
            string[] fields = line[(line.LastIndexOf(')') + 2)..].Split(' ');
            return new ProcessStat(id, int.Parse(fields[1]), fields[0] == "Z", fields[11..15].Sum(long.Parse) / TicksPerSecond);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static ProcessStat[] ReadAll() =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(static path => int.TryParse(Path.GetFileName(path), out int id) ? Read(id) : null)
            .OfType<ProcessStat>(),
    ];

    /// <summary>Selects some processes and all their descendants.</summary>
    public static List<ProcessStat> Family(ProcessStat[] all, int[] roots)
    {
        List<ProcessStat> family = [.. all.Where(process => roots.Contains(process.Id))];
        for (int i = 0; i < family.Count; i++)
        {
            int parent = family[i].Id;
            family.AddRange(all.Where(process => process.Parent == parent));
        }

        return family;
    }

    /// <returns>None if the process has exited.</returns>
    public int[] FindThreads()
    {
        try
        {
            return [.. Directory.EnumerateDirectories($"/proc/{Id}/task").Select(static path => int.Parse(Path.GetFileName(path)))];
        }
        catch (IOException)
        {
            return [];
        }
    }
}
