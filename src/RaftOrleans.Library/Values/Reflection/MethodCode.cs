using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace RaftOrleans.Library;

/// <summary>Tells from the IL of a method which fields it uses. Reflection does not connect a property or a constructor with its fields.</summary>
internal static class MethodCode
{
    /// <summary>The longest IL of a getter that only returns a field, or creates it first.</summary>
    private const int MaxPlainGetterBytes = 40;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields().Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value);

    /// <summary>Whether a getter is short, and loads this field and no other.</summary>
    public static bool Returns(PropertyInfo property, FieldInfo field) =>
        property.PropertyType.IsAssignableFrom(field.FieldType) && CodeOf(property.GetMethod!).Length <= MaxPlainGetterBytes
        && Operands(property.GetMethod!, OpCodes.Ldfld).Distinct().ToArray() is [var loaded] && IsSame(loaded, field);

    /// <summary>Whether a getter returns a field as it is. The second form is that of a block in a debug build.</summary>
    public static bool OnlyReturns(PropertyInfo property, FieldInfo field) =>
        property.GetMethod is { } getter && CodeOf(getter) is [_, _, _, _, _, _, 0x2A] or [0x00, _, _, _, _, _, _, 0x0A, 0x2B, 0x00, 0x06, 0x2A] && Returns(property, field);

    /// <summary>Whether a method sets a field, itself or by what it calls in its class and its base classes.</summary>
    public static bool Sets(MethodBase? method, FieldInfo field) => Reaches(method, OpCodes.Stfld, field);

    /// <summary>The same for reading a field.</summary>
    public static bool Loads(MethodBase? method, FieldInfo field) => Reaches(method, OpCodes.Ldfld, field) || Refers(method, field);

    /// <summary>The same for taking a reference to a field.</summary>
    public static bool Refers(MethodBase? method, FieldInfo field) => Reaches(method, OpCodes.Ldflda, field);

    /// <summary>The methods that a method calls itself.</summary>
    public static IEnumerable<MemberInfo> Calls(MethodBase method) =>
        Operands(method, OpCodes.Call).Concat(Operands(method, OpCodes.Callvirt));

    /// <summary>The fields and methods that a method names itself, each with its instruction. The method may be generic.</summary>
    public static IEnumerable<(OpCode Code, MemberInfo Member)> Uses(MethodBase method) =>
        from step in StepsOf(method)
        where step.Member is not null
        select (step.Code, step.Member);

    /// <summary>All its instructions, each with the field or method that it names, and the offset to which it may branch.</summary>
    public static IEnumerable<(int Offset, OpCode Code, MemberInfo? Member, int? Target)> StepsOf(MethodBase method) =>
        from step in Decode(method)
        let member = step.Code.OperandType is OperandType.InlineField or OperandType.InlineMethod
            ? Resolve(method, step.Operand, method.IsGenericMethod ? method.GetGenericArguments() : null)
            : null
        let branches = step.Code.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget
        select (step.Offset, step.Code, member, branches ? step.End + step.Operand : (int?)null);

    /// <summary>Whether the value that a constructor stores in a field may depend on its arguments. In doubt, it does.</summary>
    /// <remarks>An assignment runs from its <c>this</c> to its store. It is plain if it is in no branch, and loads no argument and no other member.</remarks>
    public static bool Computes(MethodBase constructor, FieldInfo field)
    {
        (int selves, int branchEnd, bool usesArguments, bool usesLocals, bool haveLocalsArguments) = (0, 0, false, false, false);
        foreach (Instruction step in Decode(constructor))
        {
            string name = step.Code.Name!;
            MemberInfo? own = name is "stfld" or "call" or "callvirt" && Resolve(constructor, step.Operand) is { } used
                && used.DeclaringType!.IsAssignableFrom(constructor.DeclaringType) ? used : null;
            bool isPlain = selves == 1 && step.Offset >= branchEnd && !usesArguments && !(usesLocals && haveLocalsArguments);
            if (own switch
            {
                FieldInfo => IsSame(own, field) && !isPlain,
                ConstructorInfo other => Computes(other, field),
                MethodInfo method => Sets(method, field) && !(isPlain && method.IsSpecialName),
                _ => false,
            })
            {
                return true;
            }

            bool ends = own is FieldInfo or ConstructorInfo || (own as MethodInfo)?.ReturnType == typeof(void);
            if (ends || (name == "ldarg.0" && selves == 0))
            {
                (selves, usesArguments, haveLocalsArguments, usesLocals) = (0, false, haveLocalsArguments || (usesLocals && !isPlain), false);
            }

            selves += name == "ldarg.0" ? 1 : 0;
            usesArguments |= name != "ldarg.0" && name.StartsWith("ldarg", StringComparison.Ordinal);
            usesLocals |= name.StartsWith("ldloc", StringComparison.Ordinal) || name.StartsWith("stloc", StringComparison.Ordinal);
            branchEnd = name is "ret" or "switch" ? int.MaxValue
                : step.Code.FlowControl is FlowControl.Branch or FlowControl.Cond_Branch ? Math.Max(branchEnd, step.End + step.Operand)
                : branchEnd;
        }

        return false;
    }

    private static bool Reaches(MethodBase? first, OpCode instruction, FieldInfo field)
    {
        HashSet<MethodBase> reached = first is null ? [] : [first];
        for (Queue<MethodBase> open = new(reached); open.TryDequeue(out MethodBase? method);)
        {
            if (Operands(method, instruction).Any(used => IsSame(used, field)))
            {
                return true;
            }

            foreach (MethodBase called in Operands(method, OpCodes.Call).OfType<MethodBase>().Where(called => called.DeclaringType!.IsAssignableFrom(first!.DeclaringType)))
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

    /// <summary>The members that an instruction names. A load counts only if it reads <c>this</c>.</summary>
    private static IEnumerable<MemberInfo> Operands(MethodBase method, OpCode instruction)
    {
        List<Instruction> steps = Decode(method);
        bool isLoad = instruction == OpCodes.Ldfld || instruction == OpCodes.Ldflda;
        return steps.Where((step, at) => step.Code == instruction && (!isLoad || steps[at - 1].Code == OpCodes.Ldarg_0))
            .Select(step => Resolve(method, step.Operand)).OfType<MemberInfo>();
    }

    private static List<Instruction> Decode(MethodBase method)
    {
        byte[] bytes = CodeOf(method);
        List<Instruction> steps = [];
        for (int at = 0; at < bytes.Length; at = steps[^1].End)
        {
            OpCode code = Codes[bytes[at] == OpCodes.Prefix1.Value ? BinaryPrimitives.ReadInt16BigEndian(bytes.AsSpan(at)) : bytes[at]];
            ReadOnlySpan<byte> rest = bytes.AsSpan(at + code.Size);
            (int size, int operand) = code.OperandType switch
            {
                OperandType.InlineNone => (0, 0),
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => (1, (sbyte)rest[0]),
                OperandType.InlineVar => (2, 0),
                OperandType.InlineI8 or OperandType.InlineR => (8, 0),
                OperandType.InlineSwitch => (4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(rest)), 0),
                _ => (4, BinaryPrimitives.ReadInt32LittleEndian(rest)),
            };
            steps.Add(new Instruction(code, at, at + code.Size + size, operand));
        }

        return steps;
    }

    private static MemberInfo? Resolve(MethodBase method, int token, Type[]? methodArguments = null)
    {
        try
        {
            MemberInfo? member = method.Module.ResolveMember(token, method.DeclaringType!.GetGenericArguments(), methodArguments);

            // The types of a signature are loaded only when somebody asks for them.
            _ = (member as MethodBase)?.GetParameters();
            return member;
        }
        catch (Exception failure) when (failure is ArgumentException or BadImageFormatException or IOException or TypeLoadException)
        {
            // The member needs the type arguments of a generic method, or an assembly that is missing. It is no field of this class.
            return null;
        }
    }

    /// <param name="Operand">A token, or the distance of a branch from <paramref name="End"/>.</param>
    private readonly record struct Instruction(OpCode Code, int Offset, int End, int Operand);
}
