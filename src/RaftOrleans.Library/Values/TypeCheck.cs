using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

/// <summary>What a type shows without a value: the parts that cannot be kept, and whether a value could still fail.</summary>
internal sealed class TypeCheck
{
    /// <summary>Generic types can expand without end.</summary>
    private const int MaxDepth = 200;

    /// <summary>Places of a state that invite a hash table, with the alternative.</summary>
    private static readonly Dictionary<Type, string> Vague = new()
    {
        [typeof(IDictionary<,>)] = "SortedDictionary or ImmutableSortedDictionary",
        [typeof(IReadOnlyDictionary<,>)] = "SortedDictionary or ImmutableSortedDictionary",
        [typeof(IImmutableDictionary<,>)] = "ImmutableSortedDictionary",
        [typeof(ISet<>)] = "SortedSet or ImmutableSortedSet",
        [typeof(IReadOnlySet<>)] = "SortedSet or ImmutableSortedSet",
        [typeof(IImmutableSet<>)] = "ImmutableSortedSet",
    };

    private readonly ShapeCatalog _catalog;
    private readonly HashSet<(Shape Shape, bool IsRequired)> _seen = [];
    private readonly List<Shape> _path = [];
    private readonly List<string> _errors = [];

    /// <param name="place">The name of the root in messages; that of its type by default.</param>
    public TypeCheck(ShapeCatalog catalog, Shape root, string? place = null)
    {
        _catalog = catalog;
        Visit(root, place ?? TypeText.Of(root.Type), isRequired: true);
    }

    /// <summary>One line for each part that cannot be kept: its path, the reason, the remedy.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>Whether every value of the type is kept, and orders text in the same way on every machine.</summary>
    public bool IsCertain { get; private set; } = true;

    /// <param name="isRequired">False within a derived class, which may never stand in this place, and within an omitted member.</param>
    /// <param name="isFixed">Whether the place holds the same object of this very shape for ever.</param>
    private void Visit(Shape shape, string place, bool isRequired, bool isFixed = false)
    {
        if (shape.Refusal is { } refusal)
        {
            Report($"{place} {refusal}", isRequired);
            return;
        }

        // A writer moves deep objects of classes out of their places. Other recursion has a limit.
        int earlier = _path.LastIndexOf(shape);
        IsCertain &= earlier < 0 || _path.Skip(earlier).Any(static step => step is ObjectShape { Identity: Identity.BeforeContent });

        // Handlers create the objects of the state's own class that lie within it, with the default comparers.
        IsCertain &= earlier != 0 || shape is not ObjectShape own || !Array.Exists(own.Members, static member => member.Shape.Collection?.IsCertain == false);
        IsCertain &= shape.IsCertain || (isFixed && shape is CollectionShape { Compared: { } compared } && Comparers.IsSimple(compared));
        if ((!isFixed && !_seen.Add((shape, isRequired))) || _path.Count > MaxDepth)
        {
            return;
        }

        if (shape is ObjectShape { MayBeConstant: true } or InterfaceShape)
        {
            _catalog.Types.Scan();
        }

        _path.Add(shape);
        foreach (Shape element in shape.Elements)
        {
            VisitPlace(element, shape is ViewShape ? null : $"{place}[]", place, isRequired);
        }

        foreach (Member member in (shape as ObjectShape)?.Members ?? [])
        {
            VisitMember(member, $"{place}.{member.CodeName}", isRequired && !member.IsOmitted);
        }

        if (shape.HasSubtypes && !isFixed && (_path.Count > 1 || _catalog.Use == ValueUse.Answer))
        {
            VisitDerived(shape, place, isRequired);
        }

        _path.RemoveAt(_path.Count - 1);
    }

    private void VisitMember(Member member, string place, bool isRequired)
    {
        if (_path.Count == 1 && member is { IsOfState: true, IsFilledInPlace: true, Initial: { } initial, Shape: not ConvertedShape })
        {
            Visit(_catalog.Of(initial.GetType()), place, isRequired, isFixed: true);
        }
        else
        {
            bool isSorted = member is { IsReadOnly: true, Initial: { } given } && _catalog.Of(given.GetType()).Refusal is null;
            VisitPlace(member.Shape, isSorted ? null : place, place, isRequired);
        }
    }

    /// <param name="declared">The path, if nothing but the declared type tells what the place holds; otherwise null.</param>
    private void VisitPlace(Shape shape, string? declared, string place, bool isRequired)
    {
        if (declared is not null && _catalog.Use == ValueUse.State && shape is InterfaceShape && Vague.TryGetValue(TypeText.KindOf(shape.Type), out string? other))
        {
            Report($"{declared} {ShapeCatalog.WhyUnordered(shape.Type, other)}", isRequired);
        }
        else
        {
            Visit(shape, declared ?? place, isRequired);
        }
    }

    private void VisitDerived(Shape shape, string place, bool isRequired)
    {
        if (shape is ArrayShape || (shape is InterfaceShape && !shape.IsCertain))
        {
            return;
        }

        Type[] listed = [.. shape.Type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(static one => one.DerivedType)];
        Type[] derived = [.. _catalog.Types.DerivedFrom(shape.Type)];
        if (derived.Length == 0 && shape.Default is null)
        {
            Report(
                $"{place} is of the type {TypeText.Of(shape.Type)}, from which no class in the assemblies of the state derives; use a class, or name one by [JsonDerivedType]",
                isRequired);
        }

        foreach (Type type in derived)
        {
            if (type.IsGenericTypeDefinition || _catalog.Types.NameOf(type, shape.Type) is null)
            {
                IsCertain = false;
            }
            else
            {
                Visit(_catalog.Of(type), $"{place}({TypeText.Of(type)})", isRequired && listed.Contains(type));
            }
        }
    }

    private void Report(string error, bool isRequired)
    {
        IsCertain = false;
        if (isRequired)
        {
            _errors.Add(error);
        }
    }
}
