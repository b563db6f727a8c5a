using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>A class or a struct, as a JSON object of its members.</summary>
internal sealed class ObjectShape : Shape
{
    private readonly List<FieldInfo> _ignored;
    private readonly Member[] _derived;
    private readonly bool _hasProperties;
    private readonly HashSet<string> _removed;
    private bool? _isFlat;
    private StrongBox<string?>? _refusal;

    /// <param name="framework">The base class whose fields are not stored, or null.</param>
    /// <param name="collection">The shape of that base class if it is a collection.</param>
    public ObjectShape(Type type, Type? framework, CollectionShape? collection, ShapeCatalog catalog)
        : base(type)
    {
        Catalog = catalog;
        Collection = collection;
        MemberFinder found = new(this, framework);
        Members = found.Members;
        _ignored = found.Ignored;
        _derived = [.. found.Derived];
        Construction = new Construction(type, Members, [.. _ignored, .. _derived.Select(static member => member.Field!)]);
        _hasProperties = Array.Exists(Members, static member => member.IsProperty);
        _removed = new(RemovedPropertiesAttribute.NamesOf(type), StringComparer.OrdinalIgnoreCase);
        RunsCode = _hasProperties || (_ignored.Count + _derived.Length > 0 && Construction.HasParameters)
            || type.IsAssignableTo(typeof(IJsonOnDeserialized)) || type.IsAssignableTo(typeof(IJsonOnSerializing));
    }

    public ShapeCatalog Catalog { get; }

    public Member[] Members { get; }

    public IEnumerable<Member> Written => Members.Where(static member => !member.IsOmitted);

    /// <summary>The names of the members that earlier versions had, and that a reader skips.</summary>
    public IEnumerable<string> Removed => _removed.Where(name => IndexOf(name) < 0);

    public Construction Construction { get; }

    public override CollectionShape? Collection { get; }

    public override string? Refusal => (_refusal ??= new(WhyIgnoredIsLost())).Value;

    public override Identity Identity => Type.IsValueType ? Identity.None : Identity.BeforeContent;

    public override bool HasSubtypes => !Type.IsSealed;

    public override Shape? Default => Type.IsAbstract ? null : this;

    public override IEnumerable<Shape> Elements => Collection?.Elements ?? [];

    public override bool IsCertain => !RunsCode && Collection?.IsCertain != false;

    /// <summary>Whether it holds no other objects. As the root of a document it then cannot be shared.</summary>
    public bool IsFlat => _isFlat ??= Collection is null && Array.TrueForAll(Members, static member => member.Shape is ScalarShape);

    /// <summary>Whether handlers could compare its objects with constants by reference.</summary>
    public bool MayBeConstant => !Type.IsValueType && Collection is null && Type != Catalog.Types.State && !ApplicationTypes.IsOfFramework(Type)
        && Type.GetMethod("op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly, [Type, Type]) is null
        && Array.TrueForAll(Members, static member => member.HasNoPublicSetter);

    /// <summary>The static fields that hold such constants.</summary>
    public StaticObjects Statics => field ??= MayBeConstant ? Catalog.Types.StaticsOf(Type) : StaticObjects.None;

    /// <summary>Whether code of the application decides what is written or read.</summary>
    private bool RunsCode { get; }

    /// <summary>Writes the members into an object that the writer has opened.</summary>
    public override void Write(ValueWriter writer, object value)
    {
        if (RunsCode)
        {
            writer.DemandProof();
            (value as IJsonOnSerializing)?.OnSerializing();
        }

        if (Collection is not null)
        {
            writer.Json.Name(Marks.Value);
            Collection.Write(writer, value);
        }

        foreach (Member member in Members)
        {
            if (member.IsOmitted && !(writer.Mode.KeepsOmitted && Catalog.IsKeepable(member.Shape)))
            {
                writer.Omit(member);
            }
            else
            {
                writer.WriteMember(member, value);
            }
        }

        (value as IJsonOnSerialized)?.OnSerialized();
    }

    /// <summary>Reads the members that follow the marks.</summary>
    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header)
    {
        object target = header.Existing ?? Allocate();
        reader.Remember(header.Id, target);
        if (Construction.RunsFirst)
        {
            Construction.Run(target, [], []);
        }
        else
        {
            Collection?.Reset(target, header.Comparer, isConstructed: false);
        }

        (target as IJsonOnDeserializing)?.OnDeserializing();
        object?[] values = new object?[Members.Length];
        bool[] isRead = new bool[Members.Length];
        for (int next = 0; json.Read() && json.TokenType != JsonTokenType.EndObject;)
        {
            int at = next < Members.Length && json.ValueTextEquals(Members[next].NameUtf8) ? next : IndexOf(json.GetString()!);
            if (at < 0)
            {
                ReadOther(ref json, reader, header with { Id = 0, Existing = target });
                continue;
            }

            (values[at], isRead[at], next) = (reader.ReadMember(ref json, Members[at], Construction.RunsFirst ? target : null), true, at + 1);
            if (!Members[at].IsProperty)
            {
                Members[at].Set(target, values[at]);
            }
        }

        bool isComplete = !isRead.Contains(false);
        bool constructs = Construction.HasParameters && Collection is null && (_ignored.Count > 0 || reader.IsTyped || !isComplete);
        if (constructs || RunsCode || !isComplete)
        {
            FinishInTime(reader, target, values, isRead, constructs);
        }

        return target;
    }

    /// <summary>Whether an object that was stored without a member would get a value there that no version of the application has computed.</summary>
    public bool WouldInvent(Member member)
    {
        if (Construction.IsParameter(Array.IndexOf(Members, member)) || !Construction.Sets(member))
        {
            return false;
        }

        // A reader calls no constructor of a collection that has parameters. See StandIn for the arguments that it replaces.
        return (Construction.HasParameters && Collection is not null)
            || Construction.Invents(member, argument => _ignored.Count == 0 && MayGetStandIn(argument.Shape))
            || Construction.Differs(sample => ValueWriter.Fingerprint(member.Shape, member.Get(sample), Catalog) ?? []);

        static bool MayGetStandIn(Shape shape) => shape is InterfaceShape { Default: not CollectionShape }
            or ObjectShape { Identity: Identity.BeforeContent, IsFlat: false } or ObjectShape { HasSubtypes: true };
    }

    public object Allocate() => Type.IsAbstract
        ? throw new ValueException($"is of the abstract class {TypeText.Of(Type)}, and names no derived one")
        : RuntimeHelpers.GetUninitializedObject(Type);

    /// <summary>The objects of classes that a value is, or has as its elements if it is a collection of .NET with elements of its own.</summary>
    private static IEnumerable<object> ObjectsIn(object? value) => value switch
    {
        null or string or ValueType => [],
        IDictionary { IsReadOnly: false } map => map.Values.OfType<object>().SelectMany(ObjectsIn),
        IList { IsReadOnly: false } list => list.OfType<object>().SelectMany(ObjectsIn),
        _ => ApplicationTypes.IsOfFramework(value.GetType()) ? [] : [value],
    };

    /// <summary>Why the constructor cannot restore the ignored fields, where nothing else does; otherwise null.</summary>
    private string? WhyIgnoredIsLost()
    {
        if (_ignored.Count == 0 || _hasProperties || Type.IsAssignableTo(typeof(IJsonOnDeserialized)))
        {
            return null;
        }

        if (!Construction.IsRepeatable)
        {
            return _ignored.Find(field => Type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Any(one => MethodCode.Sets(one, field))) is { } lost
                ? $"has {TypeText.Of(lost)}, which is not stored, and no constructor can set it again; store it, name the constructor's parameters as the"
                    + " members that keep them, or set it in IJsonOnDeserialized"
                : null;
        }

        object? sample = Construction.RunsFirst ? Construction.Sample : null;
        HashSet<object> stored = new(sample is null ? [] : Members.SelectMany(member => ObjectsIn(member.Get(sample))), ReferenceEqualityComparer.Instance);
        return _ignored.Find(field => stored.Count > 0 && !Array.Exists(Members, member => member.Get(sample!) == field.GetValue(sample) && member.Get(sample!) is IEnumerable)
            && ObjectsIn(field.GetValue(sample)).Any(one => one != sample && stored.Contains(one))) is { } stale
            ? $"has {TypeText.Of(stale)}, which is not stored, and refers to objects that a snapshot replaces; store it, or set it in IJsonOnDeserialized"
            : null;
    }

    public int IndexOf(string name) => Array.FindIndex(Members, member => member.Name == name) is >= 0 and int exact
        ? exact
        : Array.FindIndex(Members, member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private void ReadOther(ref Utf8JsonReader json, ValueReader reader, in ValueHeader own)
    {
        if (Collection is not null && json.ValueTextEquals(Marks.Value))
        {
            json.Read();
            Collection.Read(ref json, reader, own);
            return;
        }

        if (!json.ValueTextEquals(Marks.More) && !json.ValueTextEquals(Marks.Defaults))
        {
            string name = json.GetString()!;
            reader.MeetsForeignMember(Type, name, isRemoved: _removed.Contains(name.TrimStart('_')));
        }

        json.Skip();
    }

    /// <summary>Code of the application must find the members complete. A struct cannot wait for that, because it is copied into its place.</summary>
    private void FinishInTime(ValueReader reader, object target, object?[] values, bool[] isRead, bool constructs)
    {
        bool isTyped = reader.IsTyped;
        if (Type.IsValueType)
        {
            Finish();
        }
        else
        {
            reader.Postpone(Finish);
        }

        void Finish()
        {
            if (constructs)
            {
                bool needsArguments = isTyped || _ignored.Count > 0;
                bool mustSucceed = needsArguments && Construction.IsRepeatable;
                bool derives = Array.Exists(_derived, member => !isRead[Array.IndexOf(Members, member)]);
                Construct(target, needsArguments || derives ? values : [.. values.Select((value, at) => Construction.IsParameter(at) ? StandIn(value) : null)], isRead, mustSucceed);
            }

            // Properties first: a setter must not have the last word about a stored field. What a user has typed is the constructor's to correct.
            foreach (int at in Enumerable.Range(0, Members.Length).OrderBy(at => !Members[at].IsProperty))
            {
                if (isRead[at] && !(constructs && Construction.IsParameter(at) && (isTyped || Members[at].IsProperty)))
                {
                    Members[at].Set(target, values[at]);
                }
                else if (!isRead[at] && !Construction.IsRepeatable && Members[at] is { IsOmitted: true, Shape: ScalarShape })
                {
                    // The constructor may have put an invented argument there.
                    Members[at].Set(target, null);
                }
                else if (!isRead[at] && Members[at].BeginsWithCulture)
                {
                    // A member that the writer's version lacked must order text as all others do.
                    Members[at].Set(target, new ValueReader(Catalog, Members[at].InitialJson).ReadAlone(Members[at], Construction.RunsFirst ? target : null));
                }
            }

            (target as IJsonOnDeserialized)?.OnDeserialized();
        }
    }

    /// <summary>A constructor may add its object to an argument, such as a parent. It must not do that again just to initialize new members.</summary>
    private object? StandIn(object? argument) => (argument is null ? null : Catalog.Of(argument.GetType())) switch
    {
        ObjectShape { Identity: Identity.BeforeContent, IsFlat: false } shape => shape.Construction.CreateSample(),
        CollectionShape { IsMutable: true, ComparerProperty: null } shape => shape.Copy((IEnumerable)argument!),
        _ => argument,
    };

    private void Construct(object target, object?[] values, bool[] isRead, bool mustSucceed)
    {
        try
        {
            Construction.Run(target, values, isRead);
        }
        catch (Exception rejection) when (!mustSucceed && !ApplicationFailures.IsOfThisMachine(rejection))
        {
            // An older version has acknowledged these values. A stricter constructor must not stop the node; its initializers have run.
        }
    }
}
