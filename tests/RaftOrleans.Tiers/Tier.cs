using System.Reflection;
using Xunit;

namespace RaftOrleans.Tests;

/// <summary>When a test runs. Its cost decides that.</summary>
public enum Tier
{
    /// <summary>With <c>dotnet test</c>.</summary>
    Quick,

    /// <summary>With <c>.ci/run</c>.</summary>
    Gate,

    /// <summary>With <c>.ci/run all</c>.</summary>
    Long,
}

/// <summary>
/// Sets the tier of a test or a class. The nearest one counts. A test without any is quick, unless its project says otherwise.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class TierAttribute(Tier tier) : Attribute
{
    public Tier Tier => tier;

    /// <param name="testClass">The class that runs the test. It may have inherited the method.</param>
    /// <param name="method">The test.</param>
    public static Tier Of(Type testClass, MethodInfo method)
    {
        TierAttribute? nearest = method.GetCustomAttribute<TierAttribute>() ?? testClass.GetCustomAttribute<TierAttribute>();
        return nearest?.Tier ?? OfProject(testClass.Assembly);
    }

    /// <summary>The property <c>TestTier</c> of a project becomes a trait of its assembly.</summary>
    private static Tier OfProject(Assembly tests)
    {
        CustomAttributeData? trait = tests.CustomAttributes.FirstOrDefault(static attribute =>
            attribute.AttributeType == typeof(AssemblyTraitAttribute) && attribute.ConstructorArguments[0].Value is nameof(Tier));
        return trait is null ? Tier.Quick : Enum.Parse<Tier>((string)trait.ConstructorArguments[1].Value!);
    }
}
