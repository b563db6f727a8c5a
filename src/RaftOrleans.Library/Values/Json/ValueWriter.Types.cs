using System.Collections;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json.Nodes;

namespace RaftOrleans.Library;

/// <content>What only the value shows: its own type, and its comparer.</content>
internal sealed partial class ValueWriter
{
    /// <summary>What is written in place of a collection. A lazy sequence must run once, although the writer may run twice.</summary>
    private Dictionary<object, object>? _substitutes;

    /// <summary>Objects that a value of the state is tied to, although a reader creates it without them.</summary>
    private List<(object Hidden, string Member, string Reason)>? _hidden;

    /// <summary>The read-only list that the compiler creates for a collection expression.</summary>
    private static bool IsCollectionExpression(Type type) => type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal);

    /// <summary>Whether a constructor would create an equal comparer again, for the owner that the reader creates.</summary>
    private static bool IsInitial(object comparer, CollectionShape collection, Member? member, object? owner)
    {
        if (member?.Initial is not { } initial || !collection.Type.IsInstanceOfType(initial) || collection.ComparerProperty!.GetValue(initial) is not { } declared)
        {
            return false;
        }

        Delegate? code = Comparers.DelegateOf(comparer);
        return declared.GetType() == comparer.GetType() && code?.Method == Comparers.DelegateOf(declared)?.Method
            && (ReferenceEquals(declared, comparer) || (code is not null && IsStateless(code.Target))
                || (member.IsFilledInPlace && (ReferenceEquals(code?.Target, owner) || member.IsOfState)));

        static bool IsStateless(object? target) => target is null || target.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is [];
    }

    /// <summary>Whether a value is a struct that stands behind an interface, where it can be shared and changed.</summary>
    private static bool IsMutableBox(Shape declared, Shape shape) =>
        declared is InterfaceShape && shape is ObjectShape { Identity: Identity.None } boxed && !Array.TrueForAll(boxed.Members, static member => member.IsReadOnly);

    /// <summary>Checks the ties of a value of the state that its JSON does not hold.</summary>
    private void RequireKeepable(Shape shape, object value, Member? member)
    {
        if (catalog.Use != ValueUse.State || _part is not null)
        {
            return;
        }

        for (JsonNode? parent = (value as JsonNode)?.Parent; parent is not null; parent = parent.Parent)
        {
            (_hidden ??= []).Add((parent, _member?.CodeName ?? "", "is a part of another JsonNode in the state; keep its path, or a DeepClone()"));
        }

        if (shape.Collection is not { Wrapped: { } wrapped } collection)
        {
            return;
        }

        (_hidden ??= []).Add((wrapped.GetValue(value)!, _member?.CodeName ?? "", "wraps a list that stands elsewhere in the state, too; use that list itself"));
        int restored = member is { IsFilledInPlace: true } ? collection.CountSubscribers(member.Initial)
            : shape is ObjectShape { Construction: { RunsFirst: true } own } ? collection.CountSubscribers(own.Sample) : 0;
        if (collection.CountSubscribers(value) != restored)
        {
            throw new ValueException("has subscribers that no snapshot holds; subscribe in a constructor without parameters, or call the code directly");
        }
    }

    private void RequireNoneHidden()
    {
        if (_hidden?.Find(one => _seen?.ContainsKey(one.Hidden) == true) is { Hidden: not null } found)
        {
            ValueException tied = new(found.Reason);
            tied.Within($"...{found.Member}");
            throw tied;
        }
    }

    /// <summary>The shape by which a value is written. It may put an equal value in its place.</summary>
    private Shape ShapeOf(Shape declared, ref object value)
    {
        Type type = value.GetType();
        if (declared.Type == typeof(object) && declared is InterfaceShape && catalog.Use != ValueUse.State && AnonymousShape.Fits(type))
        {
            return new AnonymousShape(type);
        }

        Shape shape = type == declared.Type || declared is RawJsonShape ? declared : catalog.Of(type);
        if (shape != declared && !declared.HasSubtypes)
        {
            throw new ValueException($"is a {TypeText.Of(type)}, which cannot be kept in the place of a {TypeText.Of(declared.Type)}; copy it into one");
        }

        if (declared is InterfaceShape { Default: CollectionShape usual } && shape != usual)
        {
            if (catalog.Use != ValueUse.State && !KeepsItsType(declared, shape, value))
            {
                value = Substitute(value, usual.Copy);
                return usual;
            }

            if (IsCollectionExpression(type))
            {
                Type readOnly = typeof(ReadOnlyCollection<>).MakeGenericType(usual.Type.GenericTypeArguments);
                value = Substitute(value, elements => Activator.CreateInstance(readOnly, usual.Copy(elements))!);
                return catalog.Of(readOnly);
            }
        }

        return shape.Refusal is { } refusal ? throw new ValueException(refusal) : shape;
    }

    /// <summary>Behind an interface, a message needs only the elements in their order, unless a comparer or a class of the application adds to them.</summary>
    private bool KeepsItsType(Shape declared, Shape shape, object value) => shape switch
    {
        CollectionShape { IsInHashOrder: true } => true,
        ViewShape view => view.Unwrap(value) is { } inner && KeepsItsType(declared, catalog.Of(inner.GetType()), inner),
        CollectionShape { ComparerProperty: { } property } collection => property.GetValue(value) is { } comparer
            && (Comparers.IsBuiltIn(comparer) ? ComparesUnusually(collection, comparer) : IsStorable(comparer, property.PropertyType))
            && catalog.Types.NameOf(collection.Type, declared.Type) is not null,
        ObjectShape => catalog.IsKeepable(shape) && catalog.Types.NameOf(shape.Type, declared.Type) is not null,
        _ => false,
    };

    /// <summary>Whether a hash table with the default comparer would find other keys than the collection does.</summary>
    private static bool ComparesUnusually(CollectionShape collection, object comparer) => comparer is StringComparer or ReferenceEqualityComparer
        ? comparer != StringComparer.Ordinal
        : collection.IsSorted && !Comparers.IsSimple(collection.Compared!);

    private bool IsStorable(object comparer, Type contract) =>
        catalog.Of(comparer.GetType()) is ObjectShape shape && catalog.IsKeepable(shape) && catalog.Types.NameOf(shape.Type, contract) is not null;

    private object Substitute(object value, Func<IEnumerable, object> create)
    {
        _substitutes ??= new(ReferenceEqualityComparer.Instance);
        return _substitutes.TryGetValue(value, out object? known) ? known : _substitutes[value] = create((IEnumerable)value);
    }

    /// <summary>The <c>$type</c> of a value, or null if it needs none.</summary>
    private string? TypeOf(Shape declared, Shape shape) =>
        shape == declared.Default || shape is AnonymousShape || (_part is not null && shape is (CollectionShape or ArrayShape or ViewShape)) ? null
        : catalog.Types.NameOf(shape.Type, declared.Type) ?? throw new ValueException(
            $"is a {TypeText.Of(shape.Type)}, which other nodes cannot find by its name;"
            + $" declare the property with this type, or name the type by [JsonDerivedType]{ReloadWatch.Hint}");

    /// <summary>The <c>$comparer</c> of a value: a name, an object of the application, or null if it needs none.</summary>
    private object? ComparerOf(Shape shape, object value, Member? member, object? owner)
    {
        if (_part is not null || shape.Collection is not { ComparerProperty: { } property, Compared: { } compared } collection)
        {
            return null;
        }

        object comparer = property.GetValue(value)!;
        if (Comparers.UsesCulture(comparer, compared))
        {
            HasMetCulture = true;
            comparer = mode.IsOrdinal ? Comparers.WithoutCulture(comparer, compared, collection.IsSorted) : comparer;
        }

        if (comparer == collection.UsualComparer)
        {
            return null;
        }

        if (Comparers.NameOf(comparer, compared, collection.IsSorted) is { } name)
        {
            return name;
        }

        DemandProof();
        return IsStorable(comparer, property.PropertyType) ? (comparer, property.PropertyType)
            : catalog.Types.StaticsOf(comparer.GetType()).NameOf(comparer) is { } held ? held
            : IsInitial(comparer, collection, member, owner) || IsOwn(shape, comparer) ? Comparers.Initial
            : throw new ValueException(
                "has a comparer that other nodes cannot create; keep the comparer in a static readonly field, or write a class that implements it");
    }

    /// <summary>Whether a class that derives from a collection gives itself this comparer.</summary>
    private static bool IsOwn(Shape shape, object comparer) =>
        shape is ObjectShape { Construction: { RunsFirst: true, Sample: { } sample }, Collection.ComparerProperty: { } property }
        && Comparers.DelegateOf(comparer) is { } code && code.Equals(Comparers.DelegateOf(property.GetValue(sample)!));

    private void WriteComparer(object? comparer)
    {
        if (comparer is (object instance, Type contract))
        {
            Json.Name(Marks.Comparer);
            using Pin pin = PinIf(true);
            Write(catalog.Of(contract), instance);
        }
        else
        {
            WriteText(Marks.Comparer, (string?)comparer);
        }
    }
}
