using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using TextJson = System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Gives each field of a class its role: it is stored, compared, a cache, or left out on purpose.</summary>
/// <remarks>
/// Stored are the fields that a member of Orleans' JSON shows, and those with <c>[Id]</c>. Compared are the others that code outside the
/// class can see. The rest are caches, which matter only as far as a getter shows them.
/// </remarks>
internal sealed class ClassLayout
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly FormCatalog _catalog;
    private readonly JsonObjectContract? _contract;
    private readonly Type[] _levels;
    private readonly FieldInfo[] _fields;
    private readonly PropertyInfo[] _properties;

    /// <summary>The member under whose name a field is stored.</summary>
    private readonly Dictionary<FieldInfo, MemberInfo> _stored = [];

    /// <param name="contract">Null if Orleans' JSON does not store the class by its members.</param>
    public ClassLayout(FormCatalog catalog, Type type, JsonObjectContract? contract)
    {
        (_catalog, _contract) = (catalog, contract);
        _levels = [.. LevelsOf(type).Where(static level => !FormCatalog.IsPlatform(level) || IsTuple(level)).Reverse()];
        _fields = [.. _levels.SelectMany(static level => level.GetFields(Own)).Where(field => field.IsPublic || !IsTuple(type))];
        _properties =
            [.. _levels.SelectMany(static level => level.GetProperties(Own)).Where(static one => one.GetIndexParameters().Length == 0)];

        (MemberInfo? Member, JsonProperty? Json)[] members = [.. FindMembers()];
        foreach ((MemberInfo? member, JsonProperty? json) in members.OrderBy(one => RankOf(one.Member, one.Json)))
        {
            if (FieldOf(member, json) is { } field)
            {
                _stored.TryAdd(field, member!);
            }
        }

        FieldInfo[] unstored = [.. _fields.Where(field => !_stored.ContainsKey(field))];
        FieldInfo[] leftOut = Array.FindAll(unstored, IsLeftOut);
        IsAllStored = unstored.Length == 0 && !(IsTuple(type) && _fields.Length == 0);
        Hidden = [.. unstored.Except(leftOut).Where(field => !IsVisible(field))];
        Compared = [.. unstored.Except(leftOut).Except(Hidden), .. FindData()];
        Slots = WithOwnNames(members.Select(one => CreateSlot(one.Member, one.Json)).OfType<Slot>());
        Getters = Hidden.Length == 0 ? [] : Array.FindAll(_properties, MayShowCache);

        bool MayShowCache(PropertyInfo property) =>
            property is { GetMethod: { IsAbstract: false } getter, PropertyType: { IsByRefLike: false, IsByRef: false } }
            && IsCallable(getter) && !getter.IsDefined(typeof(CompilerGeneratedAttribute))
            && !IsLeftOut(property) && !Array.Exists(_fields, field => Shows(property, field))
            && (Array.Exists(Hidden, cache => MethodCode.Loads(getter, cache))
                || !Array.Exists(leftOut, field => MethodCode.Loads(getter, field)));
    }

    public Slot[] Slots { get; }

    /// <summary>Whether every field is stored, so that no code of the class is needed to bring an instance back.</summary>
    public bool IsAllStored { get; }

    public FieldInfo[] Compared { get; }

    /// <summary>The private fields that are neither stored nor left out. Those that hold data are also compared.</summary>
    public FieldInfo[] Hidden { get; }

    /// <summary>The computed properties that may show a cache.</summary>
    public PropertyInfo[] Getters { get; }

    /// <summary>The unstored fields that a getter reads and does not fill. An earlier getter may have returned them as they are.</summary>
    public IEnumerable<string> FindUnstoredBehind(string name) => Getters.Where(getter => Slot.Resemble(getter.Name, name))
        .SelectMany(getter => Hidden.Where(cache => MethodCode.Loads(getter.GetMethod, cache) && !MethodCode.Sets(getter.GetMethod, cache)))
        .Select(NameOf);

    public static bool IsTuple(Type type) =>
        FormCatalog.IsPlatform(type) && (type.IsAssignableTo(typeof(ITuple)) || TypeText.KindOf(type) == typeof(KeyValuePair<,>));

    /// <summary>Whether the class has a part whose fields belong to .NET.</summary>
    public static bool HasPlatformFields(Type type) =>
        !IsTuple(type) && LevelsOf(type).Any(static level => FormCatalog.IsPlatform(level) && level.GetFields(Own).Length > 0);

    /// <summary>The explicit implementation of an interface is private and virtual.</summary>
    public static bool IsCallable(MethodInfo method) => !method.IsPrivate || method.IsVirtual;

    private static IEnumerable<Type> LevelsOf(Type? type) => type is null ? [] : LevelsOf(type.BaseType).Prepend(type);

    private static bool IsMarked(MemberInfo member) =>
        member.IsDefined(typeof(IdAttribute)) || member.IsDefined(typeof(TextJson.JsonIncludeAttribute));

    private static bool IsIgnored(MemberInfo member) =>
        member.IsDefined(typeof(JsonIgnoreAttribute)) || member.IsDefined(typeof(NonSerializedAttribute))
        || member.IsDefined(typeof(IgnoreDataMemberAttribute)) || TypeOf(member).IsAssignableTo(typeof(Delegate));

    /// <summary>A tool that measures coverage adds code even to the getters that the compiler has written.</summary>
    private static bool Shows(PropertyInfo property, FieldInfo field) => MethodCode.OnlyReturns(property, field)
        || (property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true && MethodCode.Loads(property.GetMethod, field));

    private static Type TypeOf(MemberInfo member) => (member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType;

    private static string NameOf(MemberInfo member) => member is FieldInfo field ? TypeText.Of(field) : member.Name;

    /// <summary>A base class and a derived one may each have a member of one name.</summary>
    private static Slot[] WithOwnNames(IEnumerable<Slot> slots)
    {
        Slot[] all = [.. slots];
        return Array.ConvertAll(all, slot => all.Count(other => other.Name == slot.Name) > 1 && slot.Field?.DeclaringType is { } owner
            ? slot with { Name = $"{owner.Name}.{slot.Name}", Member = $"{owner.Name}.{slot.Member}" }
            : slot);
    }

    /// <summary>
    /// Those that Orleans' JSON writes, and then those with a mark. The application's resolver may add some that the class lacks.
    /// </summary>
    private IEnumerable<(MemberInfo? Member, JsonProperty? Json)> FindMembers()
    {
        List<MemberInfo> marked =
            [.. _properties.Concat<MemberInfo>(_fields).Where(member => IsMarked(member) && !IsIgnoredItself(member))];
        foreach (JsonProperty json in _contract?.Properties ?? Enumerable.Empty<JsonProperty>())
        {
            MemberInfo? member = _fields.Concat<MemberInfo>(_properties).FirstOrDefault(member => Describes(json, member));
            bool isMarked = member is not null && marked.Remove(member);
            bool hasOptedIn = isMarked && _contract!.MemberSerialization == MemberSerialization.OptIn;
            if ((!json.Ignored || hasOptedIn) && json.PropertyType?.IsAssignableTo(typeof(Delegate)) != true)
            {
                yield return (member, json);
            }
        }

        foreach (MemberInfo member in marked)
        {
            yield return (member, null);
        }

        bool IsIgnoredItself(MemberInfo member) =>
            IsIgnored(member) || (member is FieldInfo field && member.Name.StartsWith('<') && GettersOf(field).Any(IsIgnored));
    }

    private static bool Describes(JsonProperty json, MemberInfo member) =>
        json.UnderlyingName == member.Name && json.DeclaringType == member.DeclaringType;

    /// <summary>Of several members that show one field, the first in this order gives the name.</summary>
    private int RankOf(MemberInfo? member, JsonProperty? json) => member switch
    {
        FieldInfo when json is not null => 0,
        PropertyInfo when FieldOf(member, json) is { } field && Slot.Resemble(NameOf(field), member.Name) => 1,
        FieldInfo => 2,
        _ => 3,
    };

    private FieldInfo? FieldOf(MemberInfo? member, JsonProperty? json)
    {
        if (json?.ValueProvider is { } provider && provider.GetType().Assembly != typeof(JsonProperty).Assembly)
        {
            return null;
        }

        return member is not PropertyInfo { GetMethod: not null } property ? member as FieldInfo : Array.Find(_fields, field =>
            (json?.Converter is null || field.FieldType == property.PropertyType) && (Shows(property, field) || Wraps(field)));

        // Such a getter creates the collection first, or returns a read-only view or a copy of it.
        bool Wraps(FieldInfo field) => !field.FieldType.IsValueType && field.FieldType != typeof(string) && !IsIgnored(field)
            && Slot.Resemble(NameOf(field), property.Name) && MethodCode.Returns(property, field);
    }

    private IEnumerable<PropertyInfo> GettersOf(FieldInfo field) => _properties.Where(property => Shows(property, field));

    private bool IsLeftOut(FieldInfo field) => IsLeftOut((MemberInfo)field) || GettersOf(field).Any(IsLeftOut);

    /// <summary>The application says so by an attribute, or by a resolver that drops a public member.</summary>
    private bool IsLeftOut(MemberInfo member)
    {
        bool isPublic = member is FieldInfo { IsPublic: true } or PropertyInfo { GetMethod.IsPublic: true };
        return IsIgnored(member)
            || member.GetCustomAttribute<TextJson.JsonIgnoreAttribute>() is { Condition: TextJson.JsonIgnoreCondition.Always }
            || (isPublic && _contract?.Properties.Any(json => json.UnderlyingName == member.Name && !json.Ignored) == false);
    }

    private bool IsVisible(FieldInfo field)
    {
        bool isTool = field is { IsPublic: false, IsInitOnly: true, FieldType.IsClass: true } && FormCatalog.IsPlatform(field.FieldType)
            && field.FieldType != typeof(object) && !field.FieldType.IsAssignableTo(typeof(IEnumerable));
        return !(field.IsPrivate || isTool) || GettersOf(field).Any(static property => IsCallable(property.GetMethod!));
    }

    private FieldInfo[] FindData()
    {
        IEnumerable<MethodInfo> methods = _levels.SelectMany(static level => level.GetMethods(Own));
        FieldInfo[] unmarked = Array.FindAll(Hidden, field => !_properties.Any(one => IsViewOf(one, field)));
        return unmarked.Length == 0 ? [] : Array.FindAll(unmarked, new PrivateFields(methods, _fields, _stored.Keys).HoldsData);

        static bool IsViewOf(PropertyInfo property, FieldInfo field) =>
            property.GetMethod is not null && IsIgnored(property) && MethodCode.Returns(property, field);
    }

    /// <returns>Null for a member that only shows what others store.</returns>
    private Slot? CreateSlot(MemberInfo? member, JsonProperty? json)
    {
        PropertyInfo? property = member as PropertyInfo;
        FieldInfo? field = FieldOf(member, json) is { } shown && _stored[shown] == member ? shown : null;
        Type declared = field?.FieldType ?? json?.PropertyType ?? TypeOf(member!);
        Place place = new(_catalog, declared, json?.Converter ?? _contract?.ItemConverter, json?.ItemConverter);
        IValueProvider code = json?.ValueProvider ?? new ReflectionValueProvider(member!);
        string name = member is null ? json!.PropertyName! : NameOf(member);
        Slot slot = new(json?.PropertyName ?? name, name, place)
        {
            Populated = (json?.DefaultValueHandling ?? _catalog.Settings.DefaultValueHandling).HasFlag(DefaultValueHandling.Populate)
                && declared.IsInstanceOfType(json?.DefaultValue) ? json!.DefaultValue : null,
            MayShowCache = Hidden.Length > 0 && field?.IsInitOnly == true && !IsLeftToInitializers(property?.SetMethod),
            IsWritten = json is null or { ShouldSerialize: null, GetIsSpecified: null }
                ? null
                : owner => json.ShouldSerialize?.Invoke(owner) != false && json.GetIsSpecified?.Invoke(owner) != false,
        };
        if (field is not null)
        {
            bool hasLogic = property?.SetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == false && json?.Writable == true;
            string[] names = [NameOf(field), .. GettersOf(field).Select(static getter => getter.Name)];
            return slot with { Field = field, Get = field.GetValue, Set = hasLogic ? code.SetValue : null, OtherNames = names };
        }

        bool canGet = json?.Readable ?? property?.CanRead ?? false;
        if (json?.Writable == true || (property is { CanWrite: true } && (IsMarked(property) || Array.Exists(Hidden, IsSet))))
        {
            return slot with { Get = canGet ? code.GetValue : null, Set = code.SetValue };
        }

        if (canGet && !IsAllStored && _contract?.CreatorParameters.Any(parameter => slot.Resembles(parameter.PropertyName!)) == true)
        {
            return slot with { Get = code.GetValue };
        }

        // Orleans' JSON fills the collection or the object that a getter returns.
        return canGet && Array.Exists(Hidden, cache => MethodCode.Loads(property?.GetMethod, cache)) && !place.Declared.IsValueType
            ? slot with { Get = code.GetValue, IsWritten = owner => code.GetValue(owner) is { } value && CanBeFilled(value) }
            : null;

        bool IsSet(FieldInfo cache) => MethodCode.Sets(property!.SetMethod, cache);
    }

    /// <summary>Whether no constructor and no other setter calls an automatic <c>init</c>. An initializer sees no field.</summary>
    private bool IsLeftToInitializers(MethodInfo? setter) => setter?.IsDefined(typeof(CompilerGeneratedAttribute)) == true
        && !_properties.Select(static one => one.SetMethod).OfType<MethodBase>()
            .Concat(_levels.SelectMany(static level => level.GetConstructors(Own)))
            .SelectMany(MethodCode.Calls).Any(called => called.Name == setter.Name);

    private bool CanBeFilled(object value) => _catalog.Of(value.GetType()) is ClassForm or CollectionForm { Code.Refill: not null };
}
