namespace RaftOrleans.PublicApi;

/// <summary>The surface of an assembly as text: a line for each type, and an indented line for each of its members.</summary>
internal static class Listing
{
    private const string Separator = " | ";
    private const string Brings = "brings ";
    private const string Forwards = "forwards ";
    private const string Needs = "  needs ";
    private const string Indent = "  ";

    public static IEnumerable<string> Write(AssemblySurface assembly) =>
    [
        .. assembly.Brings.Select(project => Brings + project),
        .. assembly.Forwards.Select(forward => Forwards + forward.Key + Separator + forward.Value),
        .. assembly.Types.SelectMany(type => Write(type.Key, type.Value)),
    ];

    public static AssemblySurface Read(IEnumerable<string> lines)
    {
        AssemblySurface assembly = new();
        TypeSurface type = new();
        foreach (string line in lines)
        {
            string[] parts = line.Split(Separator);
            if (line.StartsWith(Brings, StringComparison.Ordinal))
            {
                assembly.Brings.Add(line[Brings.Length..]);
            }
            else if (line.StartsWith(Forwards, StringComparison.Ordinal))
            {
                assembly.Forwards.Add(parts[0][Forwards.Length..], parts[1]);
            }
            else if (line.StartsWith(Needs, StringComparison.Ordinal))
            {
                type.Needs.Add(line[Needs.Length..]);
            }
            else if (line.StartsWith(Indent, StringComparison.Ordinal))
            {
                type.Members.Add(parts[0][Indent.Length..], [.. parts[1..]]);
            }
            else
            {
                type = new TypeSurface { Traits = [.. parts[1..]] };
                assembly.Types.Add(parts[0], type);
            }
        }

        return assembly;
    }

    private static IEnumerable<string> Write(string name, TypeSurface type) =>
    [
        string.Join(Separator, type.Traits.Prepend(name)),
        .. type.Members.Select(member => Indent + string.Join(Separator, member.Value.Prepend(member.Key))),
        .. type.Needs.Select(need => Needs + need),
    ];
}
