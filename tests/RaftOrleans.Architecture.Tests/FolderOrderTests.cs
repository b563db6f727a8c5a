using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Each top folder of Grains uses only the folders before it.</summary>
[Tier(Tier.Gate)]
public partial class FolderOrderTests
{
    private static readonly string[] Order =
        ["Common", "Contract", "Storage", "Links", "Node", "Client", "Membership", "Control", "Cluster", "Providers", "Backup", "Hosting"];

    private static readonly FolderGraph Grains = new("RaftOrleans.Grains");

    [Fact]
    public void The_compiled_code_has_no_reference_to_a_later_folder() => Assert.Empty(UpwardReferences(Order));

    [Fact]
    public void Each_type_that_is_not_generated_is_in_exactly_one_of_the_folders()
    {
        var written = Grains.WrittenTypes.ToList();

        Assert.Contains("RaftOrleans.Grains.RaftNodeGrain", written);
        Assert.All(written, type => Assert.Contains(Assert.Single(Grains.Folders[FolderGraph.NameOf(type)]), Order));
        Assert.Equal(Order.Order(), Grains.Folders.SelectMany(folders => folders).Distinct().Order());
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
        Grains.UpwardReferences(order).Select(one => $"{one.User} in {one.Lower} uses {one.Used} in {one.Upper}");

    [GeneratedRegex(@"^\| `(?<folder>\w+)` \|", RegexOptions.Multiline)]
    private static partial Regex TableRow();
}
