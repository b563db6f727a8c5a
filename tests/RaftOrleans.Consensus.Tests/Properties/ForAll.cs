using FsCheck;
using FsCheck.Fluent;

namespace RaftOrleans.Consensus.Tests.Properties;

/// <summary>Checks a property for many random values, the same in every run.</summary>
internal static class ForAll
{
    /// <summary>Checks a property.</summary>
    /// <param name="values">Generates the values.</param>
    /// <param name="check">Throws if the property does not hold.</param>
    /// <param name="tests">The number of values.</param>
    /// <param name="size">The size of the largest value.</param>
    public static void Of<T>(Gen<T> values, Action<T> check, int tests = 200, int size = 100) =>
        Prop.ForAll(values.ToArbitrary(), check).Check(Quiet.Config.WithMaxTest(tests).WithEndSize(size));
}
