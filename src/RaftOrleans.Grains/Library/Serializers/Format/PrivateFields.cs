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
        if (IsGivenOnce(field))
        {
            return true;
        }

        if (field.FieldType.IsValueType && !Array.Exists(_methods, method => method.Sets(field)))
        {
            return false;
        }

        if (HoldsDelegates(field.FieldType) || Array.Exists(_methods, method => Rebuilds(method, field)))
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

        MethodEffect[] changes = Array.FindAll(users, method => method.Fills(field) && (!method.Answers || !MayRemember(field)));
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

    private static bool HoldsDelegates(Type type) =>
        type.IsAssignableTo(typeof(Delegate)) || Array.Exists(type.GenericTypeArguments, HoldsDelegates);

    /// <summary>Whether a method could keep an earlier answer there. A number is never empty, and a set has no answers.</summary>
    private static bool MayRemember(FieldInfo field) => !field.FieldType.IsPrimitive && field.FieldType != typeof(decimal)
        && !(field.IsInitOnly && TypeText.KindOf(field.FieldType) == typeof(HashSet<>));

    private static bool IsLock(FieldInfo field) =>
        field.IsInitOnly && (field.FieldType == typeof(object) || field.FieldType == typeof(Lock));

    /// <summary>Whether it keeps what a constructor's arguments give, as in a typed id.</summary>
    private bool IsGivenOnce(FieldInfo field)
    {
        Type type = field.FieldType;
        bool isFixed = type.IsValueType || type == typeof(string)
            ? !Array.Exists(_methods, method => method.Assigns(field))
            : type.IsAssignableTo(typeof(IEnumerable)) && !HoldsDelegates(type) && !Array.Exists(_methods, method => method.Fills(field));
        return isFixed && field.DeclaringType!.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Any(constructor => constructor.GetParameters().Length > 0 && MethodCode.Computes(constructor, field));
    }

    private bool UsesOnly(MethodEffect method, FieldInfo field) =>
        !Array.Exists(fields, one => one != field && !IsLock(one) && method.Uses(one));

    private bool UsesStored(MethodEffect method) => stored.Any(method.Uses);

    /// <summary>Whether a method builds a collection from stored fields, and changes none of them. It is an index then.</summary>
    /// <remarks>The callback after a read may also connect or tidy what is stored.</remarks>
    private bool Rebuilds(MethodEffect method, FieldInfo field)
    {
        bool isCollection = field.FieldType != typeof(string) && field.FieldType.IsAssignableTo(typeof(IEnumerable));
        return isCollection && UsesStored(method) && (method.Method.IsDefined(typeof(OnDeserializedAttribute))
            ? method.Fills(field) && !stored.Any(method.Assigns)
            : method.Assigns(field) && (method.Answers || TakesNoValue(method)) && !stored.Any(method.Changes));
    }

    /// <summary>Whether a method may compute the field from stored fields, or remember its own answer there.</summary>
    private bool Refills(MethodEffect method, FieldInfo field)
    {
        if (UsesStored(method))
        {
            bool fills = field.FieldType.IsValueType ? method.Assigns(field) : method.Fills(field);
            return fills && (method.Answers || method.Method.IsSpecialName || TakesNoValue(method));
        }

        return method.Answers && MayRemember(field)
            && (method.Assigns(field) || (method.Fills(field) && field.FieldType.IsAssignableTo(typeof(IDictionary))));
    }

    private static bool TakesNoValue(MethodEffect method) =>
        Array.TrueForAll(method.Method.GetParameters(), static one => one.ParameterType == typeof(StreamingContext));
}
