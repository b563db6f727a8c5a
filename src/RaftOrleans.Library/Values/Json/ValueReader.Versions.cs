using System.Text.Json;

namespace RaftOrleans.Library;

/// <content>What another version of the application has written: the words that the document uses, and those that this version lacks.</content>
internal sealed partial class ValueReader
{
    private HashSet<string>? _defaults;
    private Place _place = new("", "", IsListed: true);

    /// <summary>Gets the <see cref="ValueWords"/> that the document needs, if it is set. Every version notes the same ones, as far as it can read.</summary>
    public HashSet<string>? UsedWords { get; set; }

    /// <summary>Finds the class that the writer's version has declared in the place of an interface within a member.</summary>
    public Func<Member, Type, Type?>? ClassBehind { get; init; }

    /// <summary>Whether elements that their collection puts into another order count as an <see cref="UnknownValue"/>.</summary>
    public bool ChecksOrder { get; set; }

    /// <summary>Whether the document has properties that are not in this version, also removed ones and those with their initial values.</summary>
    public bool HasForeignMembers { get; private set; }

    /// <summary>The first property that this version would drop, in words; null if there is none.</summary>
    public string? UnknownMember { get; private set; }

    /// <summary>The first value that this version cannot represent, in words; null if there is none.</summary>
    public string? UnknownValue { get; private set; }

    private HashSet<string> Defaults => _defaults ??= ReadDefaults();

    /// <summary>Notes a value of an enum, a derived type or a static object.</summary>
    /// <returns>Whether it is known.</returns>
    public bool MeetsValue(string name, bool isKnown)
    {
        if (_place.IsListed)
        {
            UsedWords?.Add(ValueWords.OfValue(_place.Holder, _place.Member, name));
        }

        UnknownValue ??= isKnown ? null : $"the value '{name}' of '{ValueWords.OfMember(_place.Holder, _place.Member)}'";
        return isKnown;
    }

    /// <summary>Compares a collection with the elements that were read for it, when both are complete.</summary>
    public void CheckOrder<T>(IEnumerable<T> collection, List<T> elements)
    {
        string word = ValueWords.OfMember(_place.Holder, _place.Member);
        Postpone(() => UnknownValue ??= collection.SequenceEqual(elements) ? null : $"an order of the elements in '{word}'");
    }

    /// <summary>Notes a property that the class does not have.</summary>
    public void MeetsForeignMember(Type owner, string name, bool isRemoved)
    {
        HasForeignMembers = true;
        _place = Enter(name);
        if (!isRemoved && !Defaults.Contains(ValueWords.OfMember(_place.Member, name)))
        {
            UnknownMember ??= $"the property '{name}' of {TypeText.Of(owner)}";
        }
    }

    /// <summary>Moves into a member, and notes its word.</summary>
    /// <returns>The place before.</returns>
    private Place Enter(string member, Member? declaration = null)
    {
        Place before = _place;
        bool isListed = before.IsListed;
        if (isListed && UsedWords is not null)
        {
            // A version without the property skips its initial value, so no version may note the words in there.
            string word = ValueWords.OfMember(before.Member, member);
            isListed = !Defaults.Contains(word);
            _ = isListed && UsedWords.Add(word);
        }

        _place = new Place(before.Member, member, isListed, declaration);
        return before;
    }

    /// <summary>
    /// A state has no hash tables. So a map or set without <c>$type</c> behind an interface is from a version that declared its class.
    /// </summary>
    private Shape ShapeWithoutType(Shape declared, Member? member) =>
        declared is InterfaceShape { Default: RefusedShape } && member is { IsReadOnly: true, Initial: { } initial }
        && catalog.Of(initial.GetType()) is CollectionShape held
            ? held
            : declared.Default ?? declared;

    private Shape? FindShape(string name, Shape declared)
    {
        _place = _place with { IsListed = _place.IsListed && ValueWords.AreListed(declared.Type, name) };
        Type? type = catalog.Types.Find(name, declared.Type);
        if (type is null && declared is CollectionShape or ArrayShape && ApplicationTypes.NamesCollection(name))
        {
            // The place was an interface when the value was written.
            return declared;
        }

        if (type is null && catalog.Types.FindNamesakes(name, declared.Type) is { } namesakes)
        {
            UnknownValue ??= $"the type '{name}' in '{ValueWords.OfMember(_place.Holder, _place.Member)}' (it can mean {string.Join(" or ", namesakes.Select(static one => one.FullName))};"
                + " name the stored one by [KnownType] on the state)";
        }

        return MeetsValue(name, isKnown: type is not null && Permits(type, name)) ? catalog.Of(type!) : null;
    }

    private bool Permits(Type type, string name)
    {
        bool isPermitted = MayName?.Invoke(type) != false;
        ForbiddenName ??= isPermitted ? null : name;
        return isPermitted;
    }

    private IEnumerable<object?> StaticValues(string name) => catalog.Types.FindStatics(name).Where(field => Permits(field.DeclaringType!, name)).Select(StaticObjects.ValueOf);

    /// <summary>The constant with a name; null if it is unknown, or no longer has the content that is stored at the offset.</summary>
    private object? FindStatic(string name, Shape shape, int offset)
    {
        // The only other constants are plain objects, which have no content.
        object? held = shape is ObjectShape one ? one.Statics.Find(name)
            : shape.Type == typeof(object) ? StaticValues(name).FirstOrDefault(static value => value?.GetType() == typeof(object))
            : null;
        if (!MeetsValue(name, isKnown: held is not null))
        {
            return null;
        }

        // A version whose constant is equal skips the content, so no version may note the words in there.
        _place = _place with { IsListed = false };
        return shape is not ObjectShape content || Stored.Holds(offset, held!, content) ? held : null;
    }

    private HashSet<string> ReadDefaults()
    {
        HashSet<string> words = new(StringComparer.OrdinalIgnoreCase);
        Utf8JsonReader json = new(document.Span, StoredJson.Options);
        if (json.Read() && MoveTo(ref json, Marks.Defaults))
        {
            while (json.Read() && json.TokenType == JsonTokenType.String)
            {
                words.Add(json.GetString()!);
            }
        }

        return words;
    }

    /// <summary>The member that is being read, and the one that holds its object.</summary>
    /// <param name="IsListed">Whether words count here.</param>
    private readonly record struct Place(string Holder, string Member, bool IsListed, Member? Declaration = null);
}
