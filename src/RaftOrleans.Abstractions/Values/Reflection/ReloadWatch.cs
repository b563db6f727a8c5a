using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

[assembly: MetadataUpdateHandler(typeof(RaftOrleans.Values.ReloadWatch))]

namespace RaftOrleans.Values;

/// <summary>Notices when a hot reload changes the data of the types that a serializer has met. Thread-safe.</summary>
/// <remarks>Serializers find members once, and would drop a new one. Edits of methods and computed properties do not count.</remarks>
internal sealed class ReloadWatch
{
    private const BindingFlags OfInstance =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>What a hot reload calls, some time after the edited code has begun to run. Null if the runtime has renamed it.</summary>
    private static readonly MethodInfo? ClearReflectionCache =
        Type.GetType("System.Reflection.Metadata.RuntimeTypeMetadataUpdateHandler")?.GetMethod("ClearCache", [typeof(Type[])]);

    private static volatile int _reloads;

    private readonly Lock _lock = new();
    private readonly Dictionary<Type, HashSet<string>> _declarations = [];
    private readonly HashSet<Type> _seen = [];
    private Type? _changed;

    /// <summary>False if this process can be edited, and an edit would show only when the runtime reports it.</summary>
    public static bool SeesEditsAtOnce => !MetadataUpdater.IsSupported || CanClearCache;

    public static bool CanClearCache => ClearReflectionCache is { IsStatic: true };

    /// <summary>Ends the message about a type that is not found; empty unless this process was edited.</summary>
    public static string Hint => _reloads == 0 ? "" : "; if a hot reload has added it, restart the application";

    /// <summary>Why values must no longer be written or read, with the remedy; null if they may.</summary>
    public string? Refusal => MetadataUpdater.IsSupported && FindChanged() is { } type
        ? $"a hot reload has changed {TypeText.Of(type)}, whose values are stored or sent; restart the application"
        : null;

    /// <summary>The runtime calls it by this name, after it has cleared the caches of reflection.</summary>
    public static void UpdateApplication(Type[]? _) => Interlocked.Increment(ref _reloads);

    /// <summary>Watches a type, and those that it declares for its parts.</summary>
    public void Add(Type? type)
    {
        if (!MetadataUpdater.IsSupported || type is null || type.IsGenericParameter)
        {
            return;
        }

        lock (_lock)
        {
            if (!_seen.Add(type))
            {
                return;
            }

            if (type.HasElementType || type.IsConstructedGenericType)
            {
                Array.ForEach([type.GetElementType() ?? type.GetGenericTypeDefinition(), .. type.GenericTypeArguments], Add);
            }
            else if (IsEditable(type))
            {
                _declarations[type] = DeclarationsOf(type);
                Array.ForEach([type.BaseType, .. type.GetFields(OfInstance).Select(static field => field.FieldType)], Add);
            }
        }
    }

    /// <summary>Watches the classes within a value, which may differ from the declared ones.</summary>
    public void AddTypesIn(object? root)
    {
        if (!MetadataUpdater.IsSupported)
        {
            return;
        }

        HashSet<object> visited = new(ReferenceEqualityComparer.Instance);
        for (Stack<object?> open = new([root]); open.TryPop(out object? value);)
        {
            if (value is not (null or string or Delegate) && !value.GetType().IsPrimitive && visited.Add(value))
            {
                Add(value.GetType());
                PartsOf(value).ForEach(open.Push);
            }
        }
    }

    /// <summary>The runtime edits only assemblies without optimization.</summary>
    private static bool IsEditable(Type type) =>
        type.Assembly.GetCustomAttribute<DebuggableAttribute>() is { IsJITOptimizerDisabled: true };

    /// <summary>Of other libraries, only generic classes are containers. A grain reference would lead into the whole silo.</summary>
    private static List<object?> PartsOf(object value)
    {
        List<object?> parts = value is Array array && !array.GetType().GetElementType()!.IsPrimitive ? [.. array.Cast<object?>()] : [];
        for (Type? level = value.GetType(); level is not null && (level.IsGenericType || IsEditable(level)); level = level.BaseType)
        {
            parts.AddRange(level.GetFields(OfInstance).Select(field => field.GetValue(value)));
        }

        return parts;
    }

    private static HashSet<string> DeclarationsOf(Type type)
    {
        MemberInfo[] members =
        [
            type,
            .. type.IsEnum ? type.GetFields() : type.GetFields(OfInstance),
            .. type.GetProperties(OfInstance).Where(static property => property.CanWrite || AttributesOf(property).Length > 0),
        ];
        return [.. members.Select(static member => $"{member} {AttributesOf(member)}")];
    }

    private static string AttributesOf(MemberInfo member) => string.Concat(member.CustomAttributes
        .Where(static one => one.AttributeType.Namespace != typeof(CompilerGeneratedAttribute).Namespace)
        .Select(static one => one.ToString()).Distinct().Order(StringComparer.Ordinal));

    private Type? FindChanged()
    {
        lock (_lock)
        {
            if (_changed is null && _declarations.Count > 0)
            {
                ClearReflectionCache?.Invoke(null, [_declarations.Keys.ToArray()]);
                _changed = _declarations.FirstOrDefault(static one => !one.Value.SetEquals(DeclarationsOf(one.Key))).Key;
            }

            return _changed;
        }
    }
}
