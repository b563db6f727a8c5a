using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Which top folders of a project use each other in the compiled code.</summary>
/// <param name="project">Its name.</param>
/// <param name="wings">Top folders whose own folders count instead.</param>
internal sealed partial class FolderGraph(string project, params string[] wings)
{
    private readonly Dictionary<string, HashSet<string>> _uses =
        TypeReferences.Of(Path.Combine(AppContext.BaseDirectory, $"{Repository.Projects("src").Single(one => one.Name == project).Assembly}.dll"));

    /// <summary>The folders that declare a type, by its name. The debug symbols name no file for an interface.</summary>
    public ILookup<string, string> Folders { get; } = (
        from file in Repository.Files($"src/{project}", "*.cs")
        from declaration in Declaration().Matches(File.ReadAllText(file))
        select (Type: declaration.Groups["name"].Value, Folder: FolderOf(Repository.Relative(file).Split('/'), wings)))
        .Distinct().ToLookup(one => one.Type, one => one.Folder);

    public IEnumerable<string> AllFolders => Folders.SelectMany(static folders => folders).Distinct().Order();

    public IEnumerable<string> WrittenTypes => _uses.Keys.Where(IsWritten);

    public static IEnumerable<string> FoldersOf(string[] order) => order.SelectMany(static layer => layer.Split(' ')).Order();

    public static string NameOf(string type) => type.Split('.')[^1].Split('`')[0];

    /// <param name="order">The folders of each layer, separated by spaces. Those of one layer may use each other.</param>
    public IEnumerable<(string User, string Lower, string Used, string Upper)> UpwardReferences(string[] order) =>
        from user in WrittenTypes
        from used in _uses[user].Where(IsWritten)
        from lower in Folders[NameOf(user)]
        from upper in Folders[NameOf(used)]
        where LayerOf(upper, order) > LayerOf(lower, order)
        select (NameOf(user), lower, NameOf(used), upper);

    private static int LayerOf(string folder, string[] order) => Array.FindIndex(order, layer => layer.Split(' ').Contains(folder));

    private static string FolderOf(string[] path, string[] wings) =>
        wings.Contains(path[2]) && path.Length > 4 ? $"{path[2]}/{path[3]}" : path[2];

    /// <summary>The compiler and Orleans generate their types in other namespaces.</summary>
    private static bool IsWritten(string type) => type.StartsWith("RaftOrleans.", StringComparison.Ordinal);

    [GeneratedRegex(
        @"^(?:public|internal) (?:\w+ )*?(?:class|struct|interface|enum|record(?: struct)?|delegate \S+) (?<name>\w+)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
