using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Each top folder of Grains uses only the folders before it.</summary>
public partial class FolderOrderTests
{
    private const string Project = "src/RaftOrleans.Grains";

    private static readonly string[] Order =
        ["Common", "Contract", "Storage", "Links", "Node", "Client", "Membership", "Control", "Cluster", "Providers", "Backup", "Hosting"];

    private static readonly Dictionary<string, HashSet<string>> Grains = TypeReferences.Of(Path.Combine(AppContext.BaseDirectory, "RaftOrleans.Grains.dll"));

    /// <summary>The folders that declare a type, by its name. The debug symbols name no file for a type without code, such as an interface.</summary>
    private static readonly ILookup<string, string> Folders = (
        from file in Repository.Files(Project, "*.cs")
        from declaration in Declaration().Matches(File.ReadAllText(file))
        select (Type: declaration.Groups["name"].Value, Folder: Repository.Relative(file).Split('/')[2])).Distinct().ToLookup(one => one.Type, one => one.Folder);

    [Fact]
    public void The_compiled_code_has_no_reference_to_a_later_folder() => Assert.Empty(UpwardReferences(Order));

    [Fact]
    public void Each_type_that_is_not_generated_is_in_exactly_one_of_the_folders()
    {
        var written = Grains.Keys.Where(IsWritten).ToList();

        Assert.Contains("RaftOrleans.Grains.RaftNodeGrain", written);
        Assert.All(written, type => Assert.Contains(Assert.Single(Folders[NameOf(type)]), Order));
        Assert.Equal(Order.Order(), Folders.SelectMany(folders => folders).Distinct().Order());
    }

    [Fact]
    public void The_manual_shows_the_same_order()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Top, "docs/internals/architecture.md"));
        var section = page.Split("\n## ").Single(text => text.StartsWith("The folders of Grains", StringComparison.Ordinal));

        Assert.Equal(Order, TableRow().Matches(section).Select(row => row.Groups["folder"].Value));
    }

    [Fact]
    public void Another_order_is_reported_with_its_types() => Assert.Contains(
        "NodeServer in Node uses SiloLinks in Links",
        UpwardReferences([.. Order.Select(folder => folder switch { "Links" => "Node", "Node" => "Links", _ => folder })]));

    [Theory]
    [InlineData(typeof(UsesInSignature))]
    [InlineData(typeof(UsesInAttribute))]
    [InlineData(typeof(UsesInAsyncLambda))]
    [InlineData(typeof(UsesAsTypeArgument))]
    public void A_planted_reference_is_found(Type user) => Assert.Contains(typeof(Planted).FullName!, UsedBy(user));

    [Fact]
    public void A_planted_call_of_an_extension_method_is_found() => Assert.Equal([typeof(PlantedExtensions).FullName!], UsedBy(typeof(UsesExtension)));

    private static HashSet<string> UsedBy(Type user) => TypeReferences.Of(user.Assembly.Location)[user.FullName!];

    private static IEnumerable<string> UpwardReferences(string[] order) =>
        from user in Grains.Keys.Where(IsWritten)
        from used in Grains[user].Where(IsWritten)
        from lower in Folders[NameOf(user)]
        from upper in Folders[NameOf(used)]
        where Array.IndexOf(order, upper) > Array.IndexOf(order, lower)
        select $"{NameOf(user)} in {lower} uses {NameOf(used)} in {upper}";

    /// <summary>The compiler and Orleans generate their types in other namespaces.</summary>
    private static bool IsWritten(string type) => type.StartsWith("RaftOrleans.", StringComparison.Ordinal);

    private static string NameOf(string type) => type.Split('.')[^1].Split('`')[0];

    [GeneratedRegex(@"^(?:public|internal) (?:\w+ )*?(?:class|struct|interface|enum|record(?: struct)?|delegate \S+) (?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^\| `(?<folder>\w+)` \|", RegexOptions.Multiline)]
    private static partial Regex TableRow();
}
