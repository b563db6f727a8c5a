using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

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
    private readonly ParameterInfo[] _parameters;

    /// <summary>For each parameter the index of its member, or -1.</summary>
    private readonly int[] _bound;
    private readonly Lazy<Samples> _samples;

    /// <param name="ignored">The fields that only a constructor can restore.</param>
    public Construction(Type type, Member[] members, IReadOnlyList<FieldInfo> ignored)
    {
        (_type, _members) = (type, members);
        _constructor = type.IsAbstract ? null : type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(constructor => constructor.GetParameters() is not [var only] || only.ParameterType != type || IndexOf(only) >= 0)
            .OrderByDescending(TakesMembers)
            .ThenByDescending(static constructor => constructor.IsDefined(typeof(JsonConstructorAttribute)))
            .ThenByDescending(constructor => ignored.Count(field => MethodCode.Sets(constructor, field)))
            .ThenByDescending(static constructor => constructor.IsPublic)
            .ThenByDescending(static constructor => constructor.GetParameters().Length is > 0 and int count ? count : int.MaxValue)
            .ThenBy(static constructor => constructor.MetadataToken)
            .FirstOrDefault();
        _parameters = _constructor?.GetParameters() ?? [];
        _bound = [.. _parameters.Select(IndexOf)];
        IsRepeatable = _constructor is null || TakesMembers(_constructor);
        _samples = new(CreateSamples, LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>Whether the stored members give all arguments of the constructor.</summary>
    public bool IsRepeatable { get; }

    /// <summary>Whether the constructor runs before the members are read.</summary>
    public bool RunsFirst => _constructor is not null && _parameters.Length == 0 && _samples.Value.IsComplete;

    public bool HasParameters => _parameters.Length > 0;

    /// <summary>A new object. If its constructor has rejected the arguments, it has only what its initializers have set.</summary>
    public object? Sample => _samples.Value.First;

    /// <summary>Another object like <see cref="Sample"/>.</summary>
    public object? CreateSample() => Create(_samples.Value.Argument).First;

    public bool IsParameter(int member) => _bound.Contains(member);

    /// <summary>Whether the constructor gives a member a value.</summary>
    public bool Sets(Member member) => member.Field is { } field && MethodCode.Sets(_constructor, field);

    /// <summary>Whether that value may depend on an argument that a reader invents.</summary>
    /// <param name="isReplaced">Whether a reader passes something else in place of a stored member.</param>
    public bool Invents(Member member, Func<Member, bool> isReplaced) => Array.Exists(_bound, at => at < 0 || _members[at].IsOmitted || isReplaced(_members[at]))
        && (MethodCode.Loads(_constructor, member.Field!) || MethodCode.Computes(_constructor!, member.Field!));

    /// <summary>Whether two new objects differ in a part, as they do if the constructor reads a clock or draws a number.</summary>
    public bool Differs(Func<object, byte[]> part) => _samples.Value is { First: { } first, Second: { } second } && !part(first).AsSpan().SequenceEqual(part(second));

    /// <summary>Runs the constructor on an object that exists.</summary>
    /// <param name="values">What was read, by the index of the member.</param>
    /// <param name="isRead">Which of the values count.</param>
    public void Run(object target, ReadOnlySpan<object?> values, ReadOnlySpan<bool> isRead)
    {
        object?[] arguments = _parameters.Length == 0 ? [] : new object?[_parameters.Length];
        for (int at = 0; at < arguments.Length; at++)
        {
            int member = _bound[at];
            arguments[at] = member < 0 ? _samples.Value.Argument(_parameters[at]) : isRead[member] ? values[member] : DefaultOf(_parameters[at]);
        }

        Invoke(target, arguments);
    }

    /// <summary>Finds the value that a missing member gets.</summary>
    public bool TryGetInitial(Member member, out object? value)
    {
        (object? sample, _, Func<ParameterInfo, object?> argument, bool isComplete) = _samples.Value;
        value = null;
        if (sample is null)
        {
            return false;
        }

        object? zero = member.Get(RuntimeHelpers.GetUninitializedObject(_type));
        int parameter = Array.IndexOf(_bound, Array.IndexOf(_members, member));
        if (parameter >= 0 && !(isComplete && Equals(argument(_parameters[parameter]), DefaultOf(_parameters[parameter]))))
        {
            value = DefaultOf(_parameters[parameter]) ?? zero;
            return true;
        }

        // The part of the constructor that did not run may set a member that is still empty.
        value = member.Get(sample);
        return isComplete || !Equals(value, zero) || (member.Field is { } field && _constructor is not null && !MethodCode.Sets(_constructor, field));
    }

    /// <summary>Whether the constructor creates the member's object anew, and for no other member.</summary>
    public bool IsOwn(Member member) => RunsFirst && _samples.Value is { First: { } first, Second: { } second }
        && member.Get(first) is var value && !ReferenceEquals(value, member.Get(second))
        && _members.First(other => !other.IsProperty && ReferenceEquals(other.Get(first), value)) == member;

    private static object? DefaultOf(ParameterInfo parameter) =>
        !parameter.HasDefaultValue || parameter.DefaultValue is not { } value ? null
        : Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } choice ? Enum.ToObject(choice, value)
        : value;

    /// <summary>An argument that the usual checks of a constructor accept.</summary>
    private static object? Plausible(ParameterInfo parameter) => parameter.ParameterType switch
    {
        _ when parameter.HasDefaultValue => DefaultOf(parameter),
        var type when type == typeof(string) => "1",
        var type when type == typeof(Guid) => Guid.AllBitsSet,
        { IsEnum: false } type when Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal => Convert.ChangeType(1, type, CultureInfo.InvariantCulture),
        { IsSZArray: true } type => Array.CreateInstanceFromArrayType(type, 0),
        var type when (KnownCollections.UsualFor(type) ?? type) is var usual && TypeText.KindOf(usual) == typeof(List<>) => Activator.CreateInstance(usual),
        _ => null,
    };

    private bool TakesMembers(ConstructorInfo constructor) => constructor.GetParameters().All(parameter => IndexOf(parameter) >= 0 || parameter.HasDefaultValue);

    private int IndexOf(ParameterInfo parameter) => Array.FindIndex(
        _members,
        member => member.CodeName.TrimStart('_').Equals(parameter.Name, StringComparison.OrdinalIgnoreCase) && parameter.ParameterType.IsAssignableFrom(member.Type));

    private void Invoke(object target, object?[] arguments) => _constructor?.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    private Samples CreateSamples()
    {
        if (_type.IsAbstract)
        {
            return new Samples(null, null, DefaultOf, IsComplete: false);
        }

        Samples samples = Create(DefaultOf);
        samples = samples.IsComplete || _parameters.Length == 0 ? samples : Create(Plausible);
        return samples with { Second = Create(samples.Argument).First };
    }

    private Samples Create(Func<ParameterInfo, object?> argument)
    {
        object sample = RuntimeHelpers.GetUninitializedObject(_type);
        try
        {
            Invoke(sample, [.. _parameters.Select(argument)]);
            return new Samples(sample, null, argument, IsComplete: true);
        }
        catch (Exception rejection) when (!ApplicationFailures.IsOfThisMachine(rejection))
        {
            // Initializers run before the body of a constructor, so they have done their work.
            return new Samples(sample, null, argument, IsComplete: false);
        }
    }

    private sealed record Samples(object? First, object? Second, Func<ParameterInfo, object?> Argument, bool IsComplete);
}
