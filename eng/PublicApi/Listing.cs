namespace RaftOrleans.PublicApi;

/// <summary>A line of a listing, with a key that sorts it among the lines of all releases.</summary>
internal readonly record struct ListingLine(string Order, string Text);

/// <summary>The surface of an assembly as text: a line for each type, and an indented line for each of its members.</summary>
internal static class Listing
{
    private const string Separator = " | ";
    private const string Brings = "brings ";
    private const string Forwards = "forwards ";
    private const string Needs = "  needs ";
    private const string Indent = "  ";

    public static IEnumerable<string> Write(AssemblySurface assembly) => Lines(assembly).Select(line => line.Text);

    public static IEnumerable<ListingLine> Lines(AssemblySurface assembly) =>
    [
        .. assembly.Brings.Select(project => new ListingLine($"1{project}", Brings + project)),
        .. assembly.Forwards.Select(forward => new ListingLine($"2{forward.Key}", Forwards + forward.Key + Separator + forward.Value)),
        .. assembly.Types.SelectMany(type => Lines(type.Key, type.Value)),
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

    // A tab sorts before every character of a name, so members stay with their type.
    private static IEnumerable<ListingLine> Lines(string name, TypeSurface type) =>
    [
        new($"3{name}", string.Join(Separator, type.Traits.Prepend(name))),
        .. type.Members.Select(member =>
            new ListingLine($"3{name}\t1{member.Key}", Indent + string.Join(Separator, member.Value.Prepend(member.Key)))),
        .. type.Needs.Select(need => new ListingLine($"3{name}\t2{need}", Needs + need)),
    ];
}
