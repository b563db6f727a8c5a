using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

[assembly: MetadataUpdateHandler(typeof(RaftOrleans.Library.ReloadWatch))]

namespace RaftOrleans.Library;

/// <summary>Notices when a hot reload changes the data of the types that a serializer has met. Thread-safe.</summary>
/// <remarks>Serializers find members once, and would drop a new one. Edits of methods and computed properties do not count.</remarks>
internal sealed class ReloadWatch
{
    private const BindingFlags OfInstance =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>A look costs as much as a whole call, so calls in quick succession share one.</summary>
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(1);

    private static volatile int _reloads;

    private readonly Lock _lock = new();
    private readonly Dictionary<Type, HashSet<string>> _declarations = [];
    private readonly Dictionary<Assembly, AddedFields> _addedFields = [];
    private readonly HashSet<Type> _seen = [];
    private readonly ConcurrentDictionary<Type, FieldInfo[]> _partsByType = new();
    private volatile Type? _changed;
    private volatile int _comparedReloads;
    private long _lastLook;

    /// <summary>Ends the message about a type that is not found; empty unless this process was edited.</summary>
    public static string Hint => _reloads == 0 ? "" : "; if a hot reload has added it, restart the application";

    /// <summary>Why values must no longer be written or read, with the remedy; null if they may.</summary>
    public string? Refusal => FindChanged() is { } type
        ? $"a hot reload has changed {TypeText.Of(type)}, whose values are stored or sent; restart the application"
        : null;

    /// <summary>The runtime calls it by this name, after it has cleared the caches of reflection.</summary>
    public static void UpdateApplication(Type[]? _) => Interlocked.Increment(ref _reloads);

    /// <summary>Notices a new field before .NET reports it.</summary>
    /// <remarks>Call it before a value is written, which the edited code may have made.</remarks>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "Code is edited in real time, even if the application has a fake clock.")]
    public void LookForNewFields()
    {
        // Each look ends with an exception, which a debugger would print, and make slow.
        if (!MetadataUpdater.IsSupported || Debugger.IsAttached)
        {
            return;
        }

        lock (_lock)
        {
            if (Stopwatch.GetElapsedTime(_lastLook) < BetweenLooks)
            {
                return;
            }

            _lastLook = Stopwatch.GetTimestamp();
            foreach (AddedFields added in _addedFields.Values)
            {
                NoteNewFields(added);
            }
        }
    }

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
                _addedFields.TryAdd(type.Assembly, new AddedFields(type.Assembly));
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
        for (Stack<(object?, Type)> open = new([(root, typeof(object))]); open.TryPop(out (object? Value, Type Declared) next);)
        {
            // A struct in a field of its own type is boxed anew, so it cannot come again.
            object? value = next.Value;
            if (value is null or Delegate || IsPlain(value.GetType()) || (!next.Declared.IsValueType && !visited.Add(value)))
            {
                continue;
            }

            foreach (FieldInfo field in _partsByType.GetOrAdd(value.GetType(), static (type, watch) => watch.Meet(type), this))
            {
                open.Push((field.GetValue(value), field.FieldType));
            }

            if (value is Array array && array.GetType().GetElementType() is { } declared && !IsPlain(declared))
            {
                foreach (object? element in array)
                {
                    open.Push((element, declared));
                }
            }
        }
    }

    /// <summary>The runtime edits only assemblies without optimization.</summary>
    private static bool IsEditable(Type type) =>
        type.Assembly.GetCustomAttribute<DebuggableAttribute>() is { IsJITOptimizerDisabled: true };

    private static bool IsPlain(Type type) => type.IsPrimitive || type == typeof(string);

    /// <summary>Of other libraries, only generic classes are containers. A grain reference would lead into the whole silo.</summary>
    private static bool HasParts(Type type) => type.IsGenericType || IsEditable(type);

    private static bool CanHoldClasses(Type type) => !IsPlain(type) && !type.IsEnum && (!type.IsValueType || HasParts(type));

    private static HashSet<string> DeclarationsOf(Type type)
    {
        MemberInfo[] members =
        [
            type,
            .. type.IsEnum ? type.GetFields() : type.GetFields(OfInstance),
            .. type.GetProperties(OfInstance).Where(static property => property.CanWrite || AttributesOf(property).Length > 0),
        ];
        return [.. members.Select(DeclarationOf)];
    }

    private static string DeclarationOf(MemberInfo member) => $"{member} {AttributesOf(member)}";

    private static string AttributesOf(MemberInfo member) => string.Concat(member.CustomAttributes
        .Where(static one => one.AttributeType.Namespace != typeof(CompilerGeneratedAttribute).Namespace)
        .Select(static one => one.ToString()).Distinct().Order(StringComparer.Ordinal));

    private void NoteNewFields(AddedFields added)
    {
        while (added.TakeNext() is { } field)
        {
            if (field is { IsStatic: false, DeclaringType: { } type }
                && _declarations.TryGetValue(type, out HashSet<string>? known) && !known.Contains(DeclarationOf(field)))
            {
                _changed ??= type;
            }
        }
    }

    /// <summary>Watches a type, and returns the fields in which its values can hold other classes.</summary>
    private FieldInfo[] Meet(Type type)
    {
        Add(type);
        List<FieldInfo> fields = [];
        for (Type? level = type; level is not null && HasParts(level); level = level.BaseType)
        {
            fields.AddRange(level.GetFields(OfInstance).Where(static field => CanHoldClasses(field.FieldType)));
        }

        return [.. fields];
    }

    /// <summary>Every step of a node asks, so this compares only once after each reload.</summary>
    private Type? FindChanged()
    {
        if (_comparedReloads == _reloads)
        {
            return _changed;
        }

        lock (_lock)
        {
            int reloads = _reloads;
            _changed ??= _declarations.FirstOrDefault(static one => !one.Value.SetEquals(DeclarationsOf(one.Key))).Key;
            _comparedReloads = reloads;
            return _changed;
        }
    }
}
