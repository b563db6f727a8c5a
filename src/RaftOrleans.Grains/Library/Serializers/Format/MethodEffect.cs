using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Grains;

/// <summary>What a method does with the fields of its class, also in its lambdas and in the methods that it calls.</summary>
internal sealed class MethodEffect
{
    private static readonly string[] Additions =
        ["Add", "AddRange", "AddLast", "AddOrUpdate", "Append", "Enqueue", "GetOrAdd", "Insert", "Push", "set_Item", "TryAdd", "UnionWith"];

    private static readonly string[] Mutations =
    [
        .. Additions, "AddFirst", "Clear", "Dequeue", "ExceptWith", "InsertRange", "IntersectWith", "Pop", "Remove", "RemoveAll",
        "RemoveAt", "RemoveFirst", "RemoveLast", "RemoveRange", "RemoveWhere", "TryDequeue", "TryPop", "TryRemove", "TryTake",
    ];

    private readonly List<(OpCode Code, MemberInfo Member)> _uses = [];

    /// <summary>The fields and getters whose values it changes in place.</summary>
    private readonly List<MemberInfo> _changed = [];

    public MethodEffect(MethodInfo method)
    {
        Method = method;
        HashSet<MethodBase> reached = [method];
        for (Queue<MethodBase> open = new(reached); open.TryDequeue(out MethodBase? next);)
        {
            (OpCode Code, MemberInfo Member)[] uses = [.. MethodCode.Uses(next)];
            _uses.AddRange(uses);
            _changed.AddRange(CallReceivers.In(next, IsChange).Concat(FindReset(next)));
            IEnumerable<MethodBase> called = uses.Select(static use => use.Member).OfType<MethodInfo>().Concat(BodyOf(next));
            called.Where(one => IsWithin(one.DeclaringType, method.DeclaringType) && reached.Add(DefinitionOf(one)))
                .ToList().ForEach(open.Enqueue);
        }
    }

    public MethodInfo Method { get; }

    public bool Answers => Method.ReturnType != typeof(void) && Method.ReturnType != typeof(Task) && Method.ReturnType != typeof(ValueTask);

    public bool Uses(FieldInfo field) => _uses.Exists(use => use.Member.HasSameMetadataDefinitionAs(field));

    /// <summary>Whether it assigns the field, or takes a reference with which it could.</summary>
    public bool Sets(FieldInfo field) => _uses.Exists(use => use.Member.HasSameMetadataDefinitionAs(field) && use.Code != OpCodes.Ldfld);

    public bool Assigns(FieldInfo field) => _uses.Exists(use => use.Member.HasSameMetadataDefinitionAs(field) && use.Code == OpCodes.Stfld);

    /// <summary>Whether it sets the field, or uses it and adds to a collection of its kind. That may be a copy.</summary>
    public bool Fills(FieldInfo field) => Sets(field) || (Uses(field) && _uses.Exists(use =>
        Additions.Contains(use.Member.Name) && IsKindOf(field.FieldType, use.Member.DeclaringType!)));

    /// <summary>Whether it certainly assigns the field, sets a property of its value, or adds or removes an item there.</summary>
    public bool Changes(FieldInfo field) => Assigns(field) || _changed.Exists(receiver =>
        receiver.HasSameMetadataDefinitionAs(field)
        || (receiver is MethodInfo { IsSpecialName: true } getter && MethodCode.Loads(getter, field)));

    /// <summary>A call that returns its own type, as those of an immutable collection or a time do, changes nothing.</summary>
    private static bool IsChange(MethodInfo called) => called.ReturnType != called.DeclaringType
        && (Mutations.Contains(called.Name) || called.Name.StartsWith("set_", StringComparison.Ordinal));

    /// <summary>A struct gets its default through its address.</summary>
    private static IEnumerable<FieldInfo> FindReset(MethodBase method) => MethodCode.StepsOf(method).Zip(MethodCode.StepsOf(method).Skip(1))
        .Where(static pair => pair.Second.Code == OpCodes.Initobj).Select(static pair => pair.First.Member).OfType<FieldInfo>();

    /// <summary>The compiler moves the code of an iterator or an async method into a class of its own.</summary>
    private static MethodInfo[] BodyOf(MethodBase method) => method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
        .GetMethods(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly) ?? [];

    /// <summary>A generic method that calls itself could otherwise have endless instances.</summary>
    private static MethodBase DefinitionOf(MethodBase method) => method.Module.ResolveMethod(method.MetadataToken)!;

    private static bool IsWithin(Type? type, Type? owner) => type is not null && owner is not null && !FormCatalog.IsPlatform(owner)
        && (type.HasSameMetadataDefinitionAs(owner) || IsWithin(type.DeclaringType, owner) || IsWithin(type, owner.BaseType));

    private static bool IsKindOf(Type? type, Type kind) => type is not null
        && (type.GetInterfaces().Append(type).Any(kind.HasSameMetadataDefinitionAs) || IsKindOf(type.BaseType, kind));
}
