using System.Text.RegularExpressions;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Each folder of Grains uses only those of its own layer and of the layers before it.</summary>
[Tier(Tier.Gate)]
public partial class FolderOrderTests
{
    private static readonly string[] Order =
    [
        "Raft/Common Hosting/Options Hosting/Lifecycle",
        "Raft/Contract",
        "Raft/Storage Library/Documents Library/Serializers",
        "Raft/Links",
        "Raft/Node",
        "Raft/Client Library/Locks Library/Recipes",
        "Library/Membership Library/Founders Library/Identity Library/Versions",
        "Raft/Control",
        "Library/Cluster Library/Quotas",
        "Library/Providers Library/Leases",
        "Library/Backup",
        "Hosting Hosting/Start Hosting/Stop Hosting/Testing",
    ];

    private static readonly FolderGraph Grains = new("RaftOrleans.Grains", "Raft", "Library", "Hosting");

    [Fact]
    public void The_compiled_code_has_no_reference_to_a_later_folder() => Assert.Empty(UpwardReferences(Order));

    [Fact]
    public void Each_type_that_is_not_generated_is_in_exactly_one_of_the_folders()
    {
        var written = Grains.WrittenTypes.ToList();

        Assert.Contains("RaftOrleans.Grains.RaftNodeGrain", written);
        Assert.All(written, type => Assert.Single(Grains.Folders[FolderGraph.NameOf(type)]));
        Assert.Equal(FolderGraph.FoldersOf(Order), Grains.AllFolders);
    }

    [Fact]
    public void The_manual_shows_the_same_order()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Top, "docs/internals/architecture.md"));
        var section = page.Split("\n## ").Single(text => text.StartsWith("The folders of Grains", StringComparison.Ordinal));

        Assert.Equal(
            Order,
            TableRow().Matches(section).Select(row => row.Groups["folders"].Value.Replace("`, `", " ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Another_order_is_reported_with_its_types() => Assert.Contains(
        "NodePeers in Raft/Node uses SiloLinks in Raft/Links",
        UpwardReferences([.. Order.Select(folder => folder switch { "Raft/Links" => "Raft/Node", "Raft/Node" => "Raft/Links", _ => folder })]));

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

    [GeneratedRegex(@"^\| `(?<folders>[^|]+)` \|", RegexOptions.Multiline)]
    private static partial Regex TableRow();
}
