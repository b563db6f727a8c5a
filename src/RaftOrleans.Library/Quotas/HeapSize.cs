using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Library;

/// <summary>Adds up the memory of the objects that one object reaches, by their real fields. So spare capacity and ignored members count too.</summary>
internal sealed class HeapSize
{
    private const int HeaderBytes = 16;
    private const int LengthBytes = 8;

    /// <summary>An ignored member that holds a logger, a lock or a callback would lead to the whole process through these.</summary>
    private static readonly string[] ForeignNamespaces =
        ["Microsoft.", "Orleans.", "System.Diagnostics.", "System.IO.", "System.Net.", "System.Reflection.", "System.Runtime.", "System.Threading."];

    private static readonly ConcurrentDictionary<Type, Layout> Layouts = new();

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<object> _open = new();
    private long _bytes;

    private HeapSize()
    {
    }

    /// <summary>The bytes in a process of 64 bits, apart from padding between fields. No other thread may change the objects meanwhile.</summary>
    public static long Of(object root)
    {
        HeapSize size = new();
        size.Reach(root);
        while (size._open.TryPop(out object? next))
        {
            size.Count(next);
        }

        return size._bytes;
    }

    private static long Aligned(long bytes) => (bytes + 7) & ~7L;

    private static Layout LayoutOf(Type type) => Layouts.GetOrAdd(type, static type =>
    {
        List<FieldInfo> fields = [];
        for (Type? level = type; level is not null; level = level.BaseType)
        {
            fields.AddRange(level.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        }

        bool isForeign = type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo))
            || Array.Exists(ForeignNamespaces, name => $"{type.Namespace}.".StartsWith(name, StringComparison.Ordinal));
        return new Layout(
            Aligned(HeaderBytes + Math.Max(1, fields.Sum(static one => RuntimeHelpers.SizeOf(one.FieldType.TypeHandle)))),
            isForeign ? [] : [.. fields.Where(static one => LeadsOn(one.FieldType)).Select(static one => (one, one.FieldType.IsValueType))]);
    });

    /// <summary>Whether a field or element of this type can refer to an object.</summary>
    private static bool LeadsOn(Type type) =>
        !type.IsPrimitive && !type.IsEnum && !type.IsPointer && !type.IsFunctionPointer && (!type.IsValueType || LayoutOf(type).Inner.Length > 0);

    private void Reach(object? value)
    {
        if (value is string text)
        {
            // A snapshot does not share texts, so a node that has loaded one has a copy for each place.
            _bytes += text.Length == 0 ? 0 : Aligned(HeaderBytes + sizeof(int) + (sizeof(char) * (text.Length + 1L)));
        }
        else if (value is not null && _seen.Add(value))
        {
            _open.Push(value);
        }
    }

    private void Count(object value)
    {
        if (value is not Array array)
        {
            Layout layout = LayoutOf(value.GetType());
            _bytes += layout.Bytes;
            FollowFields(value, layout);
            return;
        }

        Type element = array.GetType().GetElementType()!;
        _bytes += Aligned(HeaderBytes + LengthBytes + (array.LongLength * RuntimeHelpers.SizeOf(element.TypeHandle)));
        if (LeadsOn(element))
        {
            bool isInline = element.IsValueType;
            foreach (object? item in array)
            {
                Follow(item, isInline);
            }
        }
    }

    private void FollowFields(object value, Layout layout)
    {
        foreach ((FieldInfo one, bool isInline) in layout.Inner)
        {
            Follow(one.GetValue(value), isInline);
        }
    }

    /// <param name="isInline">Whether it is a struct, whose own bytes are part of its holder.</param>
    private void Follow(object? value, bool isInline)
    {
        if (isInline && value is not null)
        {
            FollowFields(value, LayoutOf(value.GetType()));
        }
        else
        {
            Reach(value);
        }
    }

    /// <param name="Inner">The fields that can refer to objects.</param>
    private sealed record Layout(long Bytes, (FieldInfo Field, bool IsInline)[] Inner);
}
