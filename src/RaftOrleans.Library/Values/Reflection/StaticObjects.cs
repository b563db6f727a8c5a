using System.Reflection;

namespace RaftOrleans.Library;

/// <summary>The objects of one class that static read-only fields hold, such as the values of an enum that is written as a class.</summary>
internal sealed class StaticObjects
{
    private readonly Dictionary<object, string> _names = new(ReferenceEqualityComparer.Instance);

    public StaticObjects(Type type, IEnumerable<FieldInfo> fields)
    {
        foreach (FieldInfo field in fields.OrderBy(field => field.DeclaringType != type).ThenBy(NameOf, StringComparer.Ordinal))
        {
            if (ValueOf(field) is { } value && value.GetType() == type)
            {
                _names.TryAdd(value, NameOf(field));
            }
        }
    }

    public static StaticObjects None { get; } = new(typeof(void), []);

    public IEnumerable<string> Names => _names.Values;

    /// <summary>The class and the field, or the property that the field belongs to.</summary>
    public static string NameOf(FieldInfo field) => $"{MessageNames.Of(field.DeclaringType!)}.{TypeText.Of(field)}";

    public static object? ValueOf(FieldInfo field)
    {
        try
        {
            return field.GetValue(null);
        }
        catch (Exception failure) when (failure is TargetInvocationException or TypeInitializationException)
        {
            // No handler can have that value either.
            return null;
        }
    }

    /// <summary>The object with a name, or null.</summary>
    public object? Find(string name) => _names.FirstOrDefault(one => one.Value == name).Key;

    /// <summary>The name of the field that holds this very object, or null.</summary>
    public string? NameOf(object value) => _names.Count == 0 ? null : _names.GetValueOrDefault(value);
}
