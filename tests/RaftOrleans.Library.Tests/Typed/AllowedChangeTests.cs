namespace RaftOrleans.Library.Tests.Typed;

/// <summary>A change of a class that the manual allows must not look like a copy that differs.</summary>
public sealed class AllowedChangeTests
{
    [Flags]
    private enum Rights
    {
        Read = 1,
        Write = 2,
    }

    [Flags]
    private enum Reordered
    {
        Write = 1,
        Read = 2,
    }

    [Fact]
    public void Flags_with_other_values_have_equal_parts() =>
        Assert.Equal(PartsOf(Rights.Read | Rights.Write), PartsOf(Reordered.Read | Reordered.Write));

    [Fact]
    public void A_member_that_makes_a_shared_object_large_causes_no_difference()
    {
        List<Line> plan = [.. Enumerable.Range(1, 18).Select(static number => new Line(number, number))];
        List<LongerLine> longer = [.. plan.Select(static line => new LongerLine(line.Price, line.Count, Tax: 0))];

        Dictionary<string, string> second = PartsOf(new List<List<LongerLine>> { longer, longer });

        Assert.All(
            PartsOf(new List<List<Line>> { plan, plan }), part => Assert.Equal(part.Value, second.GetValueOrDefault(part.Key, part.Value)));
        Assert.Contains("Value.Price (with 1 shared)", second.Keys);
    }

    private static Dictionary<string, string> PartsOf<T>(T value)
    {
        ShapeCatalog catalog = TypedModel<Holder<T>>.Instance.Values.State;
        return new ValueWriter(catalog, default).WriteParts(catalog.Of(typeof(Holder<T>)), new Holder<T> { Value = value })
            .ToDictionary(static part => part.Label, static part => Convert.ToHexString(part.Json.Written));
    }

    private sealed record Line(int Price, int Count);

    private sealed record LongerLine(int Price, int Count, int Tax);

    private sealed class Holder<T>
    {
        public T? Value { get; set; }
    }
}
