using System.Collections;
using System.Reflection;
using System.Runtime.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Tells the private fields that hold data from caches, by how the methods of their class use them.</summary>
/// <remarks>
/// A cache repeats what stored fields or arguments give, so its code uses those too. A field counts as one where the code allows both.
/// </remarks>
internal sealed class PrivateFields(IEnumerable<MethodInfo> methods, FieldInfo[] fields, IEnumerable<FieldInfo> stored)
{
    private readonly MethodEffect[] _methods = [.. methods.Select(static method => new MethodEffect(method))];

    public bool HoldsData(FieldInfo field)
    {
        if (field.FieldType.IsValueType && !Array.Exists(_methods, method => method.Sets(field)))
        {
            return false;
        }

        MethodEffect[] users =
            Array.FindAll(_methods, method => method.Uses(field) && IsOperation(method.Method) && IsValue(field, method));
        MethodEffect[] answers = Array.FindAll(users, method => method.Answers && UsesOnly(method, field));
        if (Array.Exists(answers, method => !method.Fills(field)))
        {
            return true;
        }

        MethodEffect[] changes = Array.FindAll(users, method => method.Fills(field) && (!method.Answers || field.FieldType.IsPrimitive));
        return changes.Length > 0 && (answers.Length > 0 || !Array.TrueForAll(changes, UsesStored))
            && !Array.Exists(_methods, method => Refills(method, field));
    }

    /// <summary>Getters are compared by what they show, and a setter gets its value back at a read.</summary>
    private static bool IsOperation(MethodInfo method) => ClassLayout.IsCallable(method)
        && (!method.IsSpecialName || (method.ReturnType != typeof(void) && method.GetParameters().Length > 0))
        && method.GetBaseDefinition().DeclaringType != typeof(object);

    /// <summary>Any other object may be a service, unless the method returns it.</summary>
    private static bool IsValue(FieldInfo field, MethodEffect method) =>
        field.FieldType.IsValueType || field.FieldType.IsAssignableTo(typeof(IEnumerable))
        || method.Method.ReturnType.GenericTypeArguments.Append(method.Method.ReturnType).Any(field.FieldType.IsAssignableTo);

    private static bool IsLock(FieldInfo field) =>
        field.IsInitOnly && (field.FieldType == typeof(object) || field.FieldType == typeof(Lock));

    private bool UsesOnly(MethodEffect method, FieldInfo field) =>
        !Array.Exists(fields, one => one != field && !IsLock(one) && method.Uses(one));

    private bool UsesStored(MethodEffect method) => stored.Any(method.Uses);

    /// <summary>Whether a method builds the field from stored fields, or remembers its own answer there.</summary>
    private bool Refills(MethodEffect method, FieldInfo field)
    {
        if (!method.Fills(field))
        {
            return false;
        }

        if (UsesStored(method))
        {
            return method.Answers || method.Method.IsSpecialName
                || Array.TrueForAll(method.Method.GetParameters(), static one => one.ParameterType == typeof(StreamingContext));
        }

        return method.Answers && !field.FieldType.IsPrimitive
            && (method.Sets(field) || field.FieldType.IsAssignableTo(typeof(IDictionary)));
    }
}
