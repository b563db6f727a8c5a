using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>A class or a struct that is stored by its members.</summary>
internal sealed class ClassForm : Form
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly Func<object>? _create;
    private readonly ConstructorInfo? _constructor;
    private readonly Dictionary<string, int> _numbers;
    private readonly string[] _removed;
    private bool? _isSure;
    private bool? _mayWire;

    private ClassForm(FormCatalog catalog, JsonContract contract)
        : base(contract.UnderlyingType)
    {
        (Contract, Layout) = (contract, catalog.LayoutOf(Type));
        _numbers = Slots.Index().ToDictionary(static one => one.Item.Name, static one => one.Index, StringComparer.Ordinal);
        _removed = RemovedPropertiesAttribute.NamesOf(Type);
        _constructor = Array.Find(Type.GetConstructors(Any), static one => one.IsDefined(typeof(JsonConstructorAttribute)));
        _create = _constructor is null && !Type.IsValueType ? contract.DefaultCreator : null;
        _constructor ??= _create is null ? Type.GetConstructor(Any, []) ?? FindConstructor() : null;
        Parameters = [.. (_constructor?.GetParameters() ?? []).Select(parameter => (parameter, SlotOf(parameter)))];
        string members = string.Join(',', Slots.Select(static slot => $"{slot.Name}:{slot.Place.Declared}").Order(StringComparer.Ordinal));
        byte[] description = Encoding.UTF8.GetBytes($"{Type} {members} {string.Join(',', _removed)}");
        Hash = BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(description));
    }

    public JsonContract Contract { get; }

    public ClassLayout Layout { get; }

    public Slot[] Slots => Layout.Slots;

    /// <summary>Those of the constructor, each with the number of its slot, or -1.</summary>
    public (ParameterInfo Info, int Slot)[] Parameters { get; }

    /// <summary>Differs between two versions of the class that store different members.</summary>
    public ulong Hash { get; }

    public bool HasConstructor => _create is not null || _constructor is not null || Type.IsValueType;

    /// <summary>Whether its constructor needs nothing that only an owner's initializer has.</summary>
    public bool IsBuiltFromMembers => Parameters.Length > 0 && Array.TrueForAll(Parameters, static one => one.Slot >= 0);

    /// <summary>Whether its constructor has code that may connect the objects in it, such as by a handler, a view or a parent.</summary>
    public bool MayWire =>
        _mayWire ??= _constructor is not null && HasCode(_constructor) && !Array.TrueForAll(Slots, static one => one.IsSimple);

    public bool IsImmutable => Array.TrueForAll(Slots, static slot => slot.Field?.IsInitOnly ?? slot.Set is null);

    /// <summary>
    /// It is sure if a read runs no code of the class that could change a stored value, and no getter can show what is not stored.
    /// </summary>
    public override bool IsSure => _isSure ??= ClassLayout.IsTuple(Type)
        || (Layout is { Compared: [], Getters: [] }
            && Array.TrueForAll(Slots, slot => slot.Get is null || IsPlain(slot))
            && Contract is { OnDeserializingCallbacks.Count: 0, OnDeserializedCallbacks.Count: 0 }
            && (Parameters.Length == 0 && HasConstructor ? Create([]) is not null : Layout.IsAllStored && !MayWire));

    /// <returns>Null for a class that Orleans' JSON stores in another way than by its members, or whose fields belong to .NET.</returns>
    public static ClassForm? Create(FormCatalog catalog, JsonContract contract) =>
        contract is JsonObjectContract { ExtensionDataGetter: null, ExtensionDataSetter: null } or JsonArrayContract
        && !contract.UnderlyingType.IsArray && !ClassLayout.HasPlatformFields(contract.UnderlyingType)
        && (contract.InternalConverter is null || ClassLayout.IsTuple(contract.UnderlyingType))
            ? new ClassForm(catalog, contract)
            : null;

    /// <returns>-1 for a member that the class lacks.</returns>
    public int NumberOf(string name) => _numbers.GetValueOrDefault(name, -1);

    public bool HasRemoved(string name) => Array.Exists(_removed, removed => Slot.Resemble(removed, name));

    /// <summary>An instance whose constructor has not run. The arguments may refer to it.</summary>
    public object CreateBare() => RuntimeHelpers.GetUninitializedObject(Type);

    public object Create(object?[] arguments) => _create?.Invoke() ?? Construct(CreateBare(), arguments);

    public object Construct(object bare, object?[] arguments)
    {
        _constructor?.Invoke(bare, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        return bare;
    }

    private static bool HasCode(ConstructorInfo constructor) => MethodCode.Calls(constructor).Any(called => called is ConstructorInfo other
        ? HasCode(other)
        : !(called.IsDefined(typeof(CompilerGeneratedAttribute)) && called.DeclaringType!.IsAssignableFrom(constructor.DeclaringType)));

    /// <summary>Whether a read only sets its field, and cannot take its name for metadata.</summary>
    private bool IsPlain(Slot slot) =>
        slot is { Field: not null, IsWritten: null, Name: not ['$', ..] } && (slot.Set is null || (Layout.IsAllStored && slot.IsSimple));

    private ConstructorInfo? FindConstructor() => Type.GetConstructors() is [var only] ? only : Type.GetConstructors()
        .Where(one => one.GetParameters().All(parameter => SlotOf(parameter) >= 0)).MaxBy(static one => one.GetParameters().Length);

    private int SlotOf(ParameterInfo parameter)
    {
        string name = parameter.GetCustomAttribute<JsonPropertyAttribute>()?.PropertyName ?? parameter.Name!;
        return NumberOf(name) is >= 0 and int exact ? exact : Array.FindIndex(Slots, slot => slot.Resembles(name));
    }
}
