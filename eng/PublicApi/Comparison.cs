namespace RaftOrleans.PublicApi;

/// <summary>Finds what a program of a released version would miss today, when it is compiled again or runs as it was compiled.</summary>
internal static class Comparison
{
    /// <summary>One line for each difference. Additions that demand nothing of programs are no differences.</summary>
    public static IEnumerable<string> Differences(
        IReadOnlyDictionary<string, AssemblySurface> released, IReadOnlyDictionary<string, AssemblySurface> today) =>
        released.OrderBy(assembly => assembly.Key, StringComparer.Ordinal)
            .SelectMany(assembly => OfAssembly(assembly.Key, assembly.Value, today).Select(difference => $"{assembly.Key}: {difference}"));

    private static IEnumerable<string> OfAssembly(string name, AssemblySurface released, IReadOnlyDictionary<string, AssemblySurface> today)
    {
        if (!today.TryGetValue(name, out AssemblySurface? current))
        {
            return ["the assembly is gone"];
        }

        return
        [
            .. released.Brings.Except(current.Brings).Select(project => $"the project no longer brings {project}"),
            .. released.Forwards.Keys.Where(type => Find(type, name, today) is null).Select(type => $"{type} is no longer forwarded"),
            .. released.Types.SelectMany(type => OfType(type.Key, type.Value, Find(type.Key, name, today))),
        ];
    }

    /// <summary>Looks for a type as the runtime does: in the assembly that the program names, and where that forwards it.</summary>
    private static TypeSurface? Find(string type, string assembly, IReadOnlyDictionary<string, AssemblySurface> today) =>
        !today.TryGetValue(assembly, out AssemblySurface? surface) ? null
        : surface.Forwards.TryGetValue(type.Split('+')[0], out string? target) ? Find(type, target, today)
        : surface.Types.GetValueOrDefault(type);

    private static IEnumerable<string> OfType(string name, TypeSurface released, TypeSurface? today)
    {
        if (today is null)
        {
            return [$"{name} is gone"];
        }

        return
        [
            .. OfTraits(name, released.Traits, today.Traits),
            .. today.Needs.Except(released.Needs).Select(need => $"{name} now needs {need}"),
            .. released.Members.SelectMany(member => today.Members.TryGetValue(member.Key, out Traits? traits)
                ? OfTraits($"{name}: {member.Key}", member.Value, traits)
                : [$"{name}: {member.Key} is gone"]),
        ];
    }

    private static IEnumerable<string> OfTraits(string owner, Traits released, Traits today) =>
    [
        .. released.Except(today).Where(trait => trait[0] != Traits.Limit).Select(offer => $"{owner} has lost '{offer}'"),
        .. today.Except(released).Where(trait => trait[0] == Traits.Limit).Select(limit => $"{owner} has become '{limit[1..]}'"),
    ];
}
