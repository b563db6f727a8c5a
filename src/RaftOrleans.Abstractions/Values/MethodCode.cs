using System.Buffers.Binary;
using System.Reflection;

namespace RaftOrleans.Values;

/// <summary>Tells from the IL of a method which fields it uses. Reflection does not connect a property or a constructor with its fields.</summary>
internal static class MethodCode
{
    /// <summary>The longest IL of a getter that only returns a field, or creates it first.</summary>
    private const int MaxPlainGetterBytes = 40;

    /// <summary><c>ldarg.0</c>, <c>ldfld</c>.</summary>
    private static readonly byte[] LoadOwnField = [0x02, 0x7B];

    /// <summary><c>ldarg.0</c>, <c>ldflda</c>.</summary>
    private static readonly byte[] LoadOwnAddress = [0x02, 0x7C];

    /// <summary><c>stfld</c>.</summary>
    private static readonly byte[] StoreField = [0x7D];

    /// <summary><c>call</c>.</summary>
    private static readonly byte[] Call = [0x28];

    /// <summary>Whether a getter is short, and loads this field and no other.</summary>
    public static bool Returns(PropertyInfo property, FieldInfo field) =>
        property.PropertyType.IsAssignableFrom(field.FieldType) && CodeOf(property.GetMethod!).Length <= MaxPlainGetterBytes
        && Operands(property.GetMethod!, LoadOwnField).Distinct().ToArray() is [var loaded] && IsSame(loaded, field);

    /// <summary>Whether a getter returns a field as it is. The second form is that of a block in a debug build.</summary>
    public static bool OnlyReturns(PropertyInfo property, FieldInfo field) =>
        property.GetMethod is { } getter && CodeOf(getter) is [_, _, _, _, _, _, 0x2A] or [0x00, _, _, _, _, _, _, 0x0A, 0x2B, 0x00, 0x06, 0x2A] && Returns(property, field);

    /// <summary>Whether a method sets a field, itself or by what it calls in its class and its base classes.</summary>
    public static bool Sets(MethodBase? method, FieldInfo field) => Reaches(method, StoreField, field);

    /// <summary>The same for reading a field.</summary>
    public static bool Loads(MethodBase? method, FieldInfo field) => Reaches(method, LoadOwnField, field) || Refers(method, field);

    /// <summary>The same for taking a reference to a field.</summary>
    public static bool Refers(MethodBase? method, FieldInfo field) => Reaches(method, LoadOwnAddress, field);

    private static bool Reaches(MethodBase? first, byte[] instructions, FieldInfo field)
    {
        HashSet<MethodBase> reached = first is null ? [] : [first];
        for (Queue<MethodBase> open = new(reached); open.TryDequeue(out MethodBase? method);)
        {
            if (Operands(method, instructions).Any(used => IsSame(used, field)))
            {
                return true;
            }

            foreach (MethodBase called in Operands(method, Call).OfType<MethodBase>().Where(called => called.DeclaringType!.IsAssignableFrom(first!.DeclaringType)))
            {
                if (reached.Add(called))
                {
                    open.Enqueue(called);
                }
            }
        }

        return false;
    }

    private static byte[] CodeOf(MethodBase method) => method.GetMethodBody()?.GetILAsByteArray() ?? [];

    private static bool IsSame(MemberInfo one, FieldInfo other) => one.Module == other.Module && one.MetadataToken == other.MetadataToken;

    /// <summary>The members that follow some instructions.</summary>
    private static IEnumerable<MemberInfo> Operands(MethodBase method, byte[] instructions)
    {
        byte[] code = CodeOf(method);
        return Enumerable.Range(0, Math.Max(0, code.Length - instructions.Length - sizeof(int) + 1))
            .Where(at => code.AsSpan(at).StartsWith(instructions))
            .Select(at => Resolve(method, BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at + instructions.Length))))
            .OfType<MemberInfo>();
    }

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            return method.Module.ResolveMember(token, method.DeclaringType!.GenericTypeArguments, null);
        }
        catch (Exception failure) when (failure is ArgumentException or BadImageFormatException)
        {
            // The bytes only looked like these instructions.
            return null;
        }
    }
}
