using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftOrleans.Values;

/// <summary>The constructor of a class, which gives missing and ignored members their values.</summary>
/// <remarks>
/// A reader allocates an object without a constructor, so that its members can refer to it. A constructor without parameters runs at once. One
/// with parameters runs when the members are there, and only if it is needed. Stored members then get their stored values again.
/// </remarks>
internal sealed class Construction
{
    private readonly Type _type;
    private readonly Member[] _members;
    private readonly ConstructorInfo? _constructor;
    private readonly ParameterInfo[] _parameters = [];

    /// <summary>For each parameter the index of its member, or -1.</summary>
    private readonly int[] _bound = [];
    private readonly Lazy<(object? First, object? Second)> _samples;

    public Construction(Type type, Member[] members)
    {
        (_type, _members) = (type, members);
        _constructor = type.IsAbstract ? null : type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(constructor => constructor.GetParameters().All(parameter => IndexOf(parameter) >= 0 || parameter.HasDefaultValue))
            .OrderByDescending(static constructor => constructor.IsDefined(typeof(JsonConstructorAttribute)))
            .ThenByDescending(static constructor => constructor.IsPublic)
            .ThenByDescending(static constructor => constructor.GetParameters().Length is > 0 and int count ? count : int.MaxValue)
            .ThenBy(static constructor => constructor.MetadataToken)
            .FirstOrDefault();
        _parameters = _constructor?.GetParameters() ?? [];
        _bound = [.. _parameters.Select(IndexOf)];
        _samples = new(() => (TryCreate(), TryCreate()), LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>Whether the constructor runs before the members are read.</summary>
    public bool RunsFirst => _constructor is not null && _parameters.Length == 0 && Sample is not null;

    public bool HasParameters => _parameters.Length > 0;

    /// <summary>A new object, with default arguments; null if its constructor rejects them.</summary>
    public object? Sample => _samples.Value.First;

    public bool IsParameter(int member) => _bound.Contains(member);

    /// <summary>Runs the constructor on an object that exists.</summary>
    /// <param name="values">What was read, by the index of the member.</param>
    /// <param name="isRead">Which of the values count.</param>
    public void Run(object target, ReadOnlySpan<object?> values, ReadOnlySpan<bool> isRead)
    {
        object?[] arguments = _parameters.Length == 0 ? [] : new object?[_parameters.Length];
        for (int at = 0; at < arguments.Length; at++)
        {
            int member = _bound[at];
            arguments[at] = member >= 0 && member < isRead.Length && isRead[member] ? values[member] : DefaultOf(_parameters[at]);
        }

        _constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    /// <summary>Finds the value that a missing member gets.</summary>
    public bool TryGetInitial(Member member, out object? value)
    {
        int parameter = Array.IndexOf(_bound, Array.IndexOf(_members, member));
        value = Sample is { } sample ? member.Get(sample)
            : parameter >= 0 ? DefaultOf(_parameters[parameter]) ?? member.Get(RuntimeHelpers.GetUninitializedObject(_type))
            : null;
        return Sample is not null || parameter >= 0;
    }

    /// <summary>Whether the constructor creates the member's object anew, and for no other member.</summary>
    public bool IsOwn(Member member) => RunsFirst && _samples.Value is ({ } first, { } second)
        && member.Get(first) is var value && !ReferenceEquals(value, member.Get(second))
        && _members.First(other => !other.IsProperty && ReferenceEquals(other.Get(first), value)) == member;

    private static object? DefaultOf(ParameterInfo parameter) =>
        !parameter.HasDefaultValue || parameter.DefaultValue is not { } value ? null
        : Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } choice ? Enum.ToObject(choice, value)
        : value;

    private int IndexOf(ParameterInfo parameter) => Array.FindIndex(
        _members,
        member => member.CodeName.TrimStart('_').Equals(parameter.Name, StringComparison.OrdinalIgnoreCase) && parameter.ParameterType.IsAssignableFrom(member.Type));

    private object? TryCreate()
    {
        try
        {
            object sample = RuntimeHelpers.GetUninitializedObject(_type);
            Run(sample, [], []);
            return sample;
        }
        catch (Exception rejection) when (!ApplicationFailures.IsOfThisMachine(rejection))
        {
            return null;
        }
    }
}
