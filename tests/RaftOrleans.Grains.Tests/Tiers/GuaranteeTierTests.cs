using System.Reflection;
using System.Text.RegularExpressions;

namespace RaftOrleans.Grains.Tests.Tiers;

/// <summary>No guarantee is left to the long tier alone.</summary>
public sealed partial class GuaranteeTierTests
{
    public static TheoryData<string> Guarantees => [.. SectionsOf("guide/10-guarantees.md").Keys];

    [Theory]
    [MemberData(nameof(Guarantees))]
    public void Each_guarantee_has_a_test_on_silos_in_the_gate(string number)
    {
        string section = SectionsOf("internals/guarantee-tests.md")[number];
        MatchCollection named = TestName().Matches(GateParagraph().Match(section).Value);

        Assert.True(named.Count > 0, $"section {number} of guarantee-tests.md has no paragraph \"In the gate, on silos: `Class.Method`\"");
        Assert.All(named, static name =>
        {
            Type testClass =
                Assert.Single(Assembly.GetExecutingAssembly().GetExportedTypes(), type => type.Name == name.Groups["class"].Value);
            MethodInfo test = Assert.Single(testClass.GetMethods(), method => method.Name == name.Groups["method"].Value);
            Assert.Null(test.GetCustomAttribute<FactAttribute>()!.Skip);
            Assert.Equal(Tier.Gate, TierAttribute.Of(testClass, test));
        });
    }

    /// <summary>The numbered sections of a page, by their numbers.</summary>
    private static Dictionary<string, string> SectionsOf(string page) =>
        File.ReadAllText(Path.Combine(RepositoryTop.Find(), "docs", page)).ReplaceLineEndings("\n").Split("\n## ").Skip(1)
            .ToDictionary(static section => section.Split('.')[0], StringComparer.Ordinal);

    [GeneratedRegex(@"^In the gate, on silos:.*?(?:\n\n|\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex GateParagraph();

    [GeneratedRegex(@"`(?<class>\w+)\.(?<method>\w+)`")]
    private static partial Regex TestName();
}
