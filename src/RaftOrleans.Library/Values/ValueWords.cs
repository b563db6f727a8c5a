namespace RaftOrleans.Library;

/// <summary>The words that a version of an application must know to read a value: properties, values of enums, derived types.</summary>
/// <remarks>
/// A property is named with the property that holds its object, such as <c>items.price</c>. Names of classes are no part of it, so renaming a
/// class changes no word, and recursive types have few.
/// </remarks>
internal static class ValueWords
{
    /// <summary>Generic types can expand without end.</summary>
    private const int MaxPlaces = 100_000;

    public static string OfMember(string holder, string member) => holder.Length == 0 ? member : $"{holder}.{member}";

    public static string OfValue(string holder, string member, string value) => $"{OfMember(holder, member)}={value}";

    /// <summary>Whether <see cref="Of"/> lists the words within a value with this <c>$type</c>. Every version decides that alike, knowing the type or not.</summary>
    public static bool AreListed(Type declared, string type) => !ApplicationTypes.IsOfFramework(declared) && ApplicationTypes.IsPlain(type);

    /// <summary>All words that a <see cref="ValueReader"/> can note in a value of a shape: those that it reads, and the properties that it skips.</summary>
    public static (HashSet<string> Known, HashSet<string> Removed) Of(Shape root, ShapeCatalog catalog)
    {
        HashSet<string> words = [];
        HashSet<string> removed = [];
        HashSet<(Shape, string, string)> seen = [];
        Stack<(Shape Shape, string Holder, string Member)> open = new([(root, "", "")]);
        while (open.TryPop(out (Shape Shape, string Holder, string Member) place) && seen.Count < MaxPlaces)
        {
            if (!seen.Add(place))
            {
                continue;
            }

            (Shape shape, string holder, string current) = place;
            IEnumerable<string> values = shape switch { EnumShape choice => choice.CodeNames.Keys, ObjectShape one => one.Statics.Names, _ => [] };
            words.UnionWith(values.Select(value => OfValue(holder, current, value)));
            foreach (Shape element in shape.Elements)
            {
                open.Push((element, holder, current));
            }

            foreach (Member member in (shape as ObjectShape)?.Members ?? [])
            {
                words.Add(OfMember(current, member.Name));
                open.Push((member.Shape, current, member.Name));
            }

            removed.UnionWith(((shape as ObjectShape)?.Removed ?? []).Select(name => OfMember(current, name)));
            bool hasDerived = shape.HasSubtypes && current.Length > 0 && !ApplicationTypes.IsOfFramework(shape.Type);
            foreach (Type type in hasDerived ? catalog.Types.DerivedFrom(shape.Type).Where(static type => !type.IsGenericTypeDefinition) : [])
            {
                if (catalog.Types.NameOf(type, shape.Type) is { } name && AreListed(shape.Type, name))
                {
                    words.Add(OfValue(holder, current, name));
                    open.Push((catalog.Of(type), holder, current));
                }
            }
        }

        return (words, removed);
    }
}
