using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Values;

/// <summary>A class or a struct, as a JSON object of its members.</summary>
internal sealed class ObjectShape : Shape
{
    private readonly bool _hasIgnoredFields;
    private readonly bool _hasProperties;
    private readonly HashSet<string> _removed;

    /// <param name="framework">The base class whose fields are not stored, or null.</param>
    /// <param name="collection">The shape of that base class if it is a collection.</param>
    public ObjectShape(Type type, Type? framework, CollectionShape? collection, ShapeCatalog catalog)
        : base(type)
    {
        Catalog = catalog;
        Collection = collection;
        MemberFinder found = new(this, framework);
        Members = found.Members;
        Construction = new Construction(type, Members);
        _hasIgnoredFields = found.HasIgnoredFields;
        _hasProperties = Array.Exists(Members, static member => member.IsProperty);
        _removed = new(
            type.GetCustomAttributes<RemovedPropertiesAttribute>(inherit: true).SelectMany(static one => one.Names).Select(static name => name.TrimStart('_')),
            StringComparer.OrdinalIgnoreCase);
        RunsCode = _hasProperties || (_hasIgnoredFields && Construction.HasParameters)
            || type.IsAssignableTo(typeof(IJsonOnDeserialized)) || type.IsAssignableTo(typeof(IJsonOnSerializing));
    }

    public ShapeCatalog Catalog { get; }

    public Member[] Members { get; }

    public Construction Construction { get; }

    public override CollectionShape? Collection { get; }

    public override Identity Identity => Type.IsValueType ? Identity.None : Identity.BeforeContent;

    public override bool HasSubtypes => !Type.IsSealed;

    public override Shape? Default => Type.IsAbstract ? null : this;

    public override IEnumerable<Shape> Elements => Collection?.Elements ?? [];

    public override bool IsCertain => !RunsCode && Collection?.IsCertain != false;

    /// <summary>The static fields that hold objects of this class, if handlers could compare with them by reference.</summary>
    public StaticObjects Statics => field ??= !Type.IsValueType && Collection is null && !ApplicationTypes.IsOfFramework(Type)
        && Type.GetMethod("op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly, [Type, Type]) is null
        && Array.TrueForAll(Members, static member => member.HasNoPublicSetter)
            ? Catalog.Types.StaticsOf(Type)
            : StaticObjects.None;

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
            writer.WriteMember(member, value);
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

        bool constructs = Construction.HasParameters && Collection is null && (_hasIgnoredFields || reader.IsTyped || isRead.Contains(false));
        if (constructs || RunsCode)
        {
            FinishInTime(reader, target, values, isRead, constructs);
        }

        return target;
    }

    public object Allocate() => Type.IsAbstract
        ? throw new ValueException($"is of the abstract class {TypeText.Of(Type)}, and names no derived one")
        : RuntimeHelpers.GetUninitializedObject(Type);

    private int IndexOf(string name) => Array.FindIndex(Members, member => member.Name == name) is >= 0 and int exact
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
                Construct(target, values, isRead, mustSucceed: isTyped || _hasIgnoredFields);
            }

            // Properties first: a setter must not have the last word about a stored field. What a user has typed is the constructor's to correct.
            foreach (int at in Enumerable.Range(0, Members.Length).OrderBy(at => !Members[at].IsProperty))
            {
                if (isRead[at] && !(constructs && Construction.IsParameter(at) && (isTyped || Members[at].IsProperty)))
                {
                    Members[at].Set(target, values[at]);
                }
            }

            (target as IJsonOnDeserialized)?.OnDeserialized();
        }
    }

    private void Construct(object target, object?[] values, bool[] isRead, bool mustSucceed)
    {
        try
        {
            Construction.Run(target, values, isRead);
        }
        catch (Exception rejection) when (!mustSucceed && !ApplicationFailures.IsOfThisMachine(rejection))
        {
            // An older version has acknowledged these values. A stricter constructor must not stop the node; the new members stay empty.
        }
    }
}
