using System.Reflection;

namespace RaftOrleans.Grains;

/// <summary>A stored member of a class.</summary>
/// <param name="Name">Its name in JSON.</param>
/// <param name="Member">Its name in C#.</param>
internal sealed record Slot(string Name, string Member, Place Place)
{
    /// <summary>The field that holds the value, which no code of the class has to set. Null if only that code knows it.</summary>
    public FieldInfo? Field { get; init; }

    /// <summary>Null for a property that only takes the value of an earlier version.</summary>
    public Func<object, object?>? Get { get; init; }

    /// <summary>A setter that the class has written itself.</summary>
    public Action<object, object?>? Set { get; init; }

    /// <summary>Whether its class may have put a view of an unstored field there for good.</summary>
    public bool MayShowCache { get; init; }

    /// <summary>Tells whether an instance stores the member; null if each does.</summary>
    public Predicate<object>? IsWritten { get; init; }

    /// <summary>The names of its field and of the getters that show it. Another build may have stored it under one of them.</summary>
    public string[] OtherNames { get; init; } = [];

    /// <summary>The <c>[DefaultValue]</c> for a state that lacks the member, if the application asks for that.</summary>
    public object? Populated { get; init; }

    public bool IsSimple => Field is not null && Place.Form is ScalarForm;

    public bool IsAlwaysWritten => Get is not null && IsWritten is null;

    /// <summary>Whether a name means this member, with the case and the underscores that fields and parameters have.</summary>
    public bool Resembles(string name) =>
        Resemble(name, Name) || Resemble(name, Member) || Array.Exists(OtherNames, other => Resemble(name, other));

    public static bool Resemble(string one, string other) =>
        one.TrimStart('_').Equals(other.TrimStart('_'), StringComparison.OrdinalIgnoreCase);
}
