using RaftOrleans.PublicApi;

namespace RaftOrleans.Architecture.Tests;

/// <summary>The comparison with released versions, on the compiled samples and through their listings.</summary>
public class ComparisonTests
{
    private static readonly AssemblySurface Own = SurfaceReader.Read([File.ReadAllBytes(typeof(Before).Assembly.Location)]).Single().Value;
    private static readonly string[] Differences = [.. Comparison.Differences(Samples(typeof(Before)), Samples(typeof(After)))];

    [Theory]
    [InlineData("Gone is gone")]
    [InlineData("Removed: Run() -> Void is gone")]
    [InlineData("Widened: Run(Int32 size) -> Void is gone")]
    [InlineData("OptionalAdded: Run() -> Void is gone")]
    [InlineData("Renamed: Run(Int32 size) -> Void is gone")]
    [InlineData("OtherDefault: Run(Int32 size) -> Void has lost 'size = 1'")]
    [InlineData("InitOnly: set_Size(Int32 value) -> Void is gone")]
    [InlineData("NowRequired now needs a value for Size")]
    [InlineData("NowSealed has become 'sealed'")]
    [InlineData("NowProtected: Run() -> Void has become 'protected'")]
    [InlineData("NotVirtual: Run() -> Void has lost 'virtual'")]
    [InlineData("NowAbstract now needs Run()")]
    [InlineData("Constrained: Run`1() -> Void has become 'where 0: ReferenceTypeConstraint'")]
    [InlineData("Forbidden: Run() -> Void has become 'obsolete as an error'")]
    [InlineData("TupleRenamed: Run() -> ValueTuple`2<Int32, Int32> has lost 'result names (A, B)'")]
    [InlineData("LostBase has lost 'is Parent'")]
    [InlineData("Renumbered: const First -> Renumbered has lost '= 0'")]
    [InlineData("IGrown now needs IGrown.Run()")]
    [InlineData("IMoved: Run() -> Void is gone")]
    [InlineData("IMoved now needs IBase.Run()")]
    public void A_break_is_found(string difference) => Assert.Contains($"A: {difference}", Differences);

    [Theory]
    [InlineData("IRedeclared")]
    [InlineData("IDefaulted")]
    [InlineData("MovedUp")]
    [InlineData("Extended")]
    public void A_compatible_change_is_no_difference(string type)
    {
        Assert.Contains(type, Samples(typeof(Before))["A"].Types.Keys);
        Assert.DoesNotContain(Differences, difference => difference.StartsWith($"A: {type}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("T | class", "forwards T | B", "")]
    [InlineData("T+Nested | class", "forwards T | B", "")]
    [InlineData("T | class", "", "A: T is gone")]
    [InlineData("U | class", "forwards U | B", "A: U is gone")]
    [InlineData("forwards T | B", "", "A: T is no longer forwarded")]
    [InlineData("brings B", "", "A: the project no longer brings B")]
    public void A_type_in_another_assembly_counts_only_if_it_is_forwarded(string released, string today, string expected)
    {
        Dictionary<string, AssemblySurface> assemblies = new() { ["A"] = Listing.Read([today]), ["B"] = Listing.Read(["T | class", "T+Nested | class"]) };

        IEnumerable<string> differences = Comparison.Differences(new Dictionary<string, AssemblySurface> { ["A"] = Listing.Read([released]) }, assemblies);

        Assert.Equal(expected, string.Concat(differences));
    }

    /// <summary>The samples in a class as an assembly "A", without the name of that class.</summary>
    private static Dictionary<string, AssemblySurface> Samples(Type container)
    {
        string prefix = container.FullName + "+";
        AssemblySurface samples = new();
        foreach ((string name, TypeSurface type) in Own.Types.Where(type => type.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            samples.Types.Add(name, type);
        }

        return new() { ["A"] = Listing.Read(Listing.Write(samples).Select(line => line.Replace(prefix, "", StringComparison.Ordinal))) };
    }
}
