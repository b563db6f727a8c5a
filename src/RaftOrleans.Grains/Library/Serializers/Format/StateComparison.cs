using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Entry = (object? Key, object? Value);

namespace RaftOrleans.Grains;

/// <summary>Compares a state with what a read has made of its bytes. After a difference, the trail ends at its member.</summary>
internal sealed class StateComparison(FormCatalog catalog, StateTrail trail)
{
    private HashSet<(object, object)>? _begun;

    /// <summary>The comparison for which this one tries two values.</summary>
    private StateComparison? Outer { get; init; }

    /// <summary>Whether the objects may be incomplete, so that their getters must not run, and a collection may lack a comparer.</summary>
    public bool IsDuringRead { get; init; }

    public bool AreEqual(object? written, object? read)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (written is null || read is null || ReferenceEquals(written, read))
        {
            return ReferenceEquals(written, read) || (written is JValue { Type: JTokenType.Null } && read is null);
        }

        Form form = catalog.Of(read.GetType());
        if (form is ScalarForm || (form is ForeignForm && HasOwnEquals(form.Type)))
        {
            return ScalarForm.AreEqual(written, read);
        }

        // An empty struct, such as an ImmutableArray, may allow no call.
        if (form is not ClassForm && (RuntimeHelpers.Equals(written, form.Default) || RuntimeHelpers.Equals(read, form.Default)))
        {
            return RuntimeHelpers.Equals(written, read);
        }

        bool standsForQuery = form is CollectionForm && written is IEnumerable && catalog.Of(written.GetType()) is not CollectionForm;
        if (written.GetType() != form.Type && !standsForQuery)
        {
            return false;
        }

        return Outer?.HasBegun((written, read)) == true || !(_begun ??= new(new SamePair())).Add((written, read)) || (written, form) switch
        {
            (JToken token, _) => token.ToString(Formatting.None) == ((JToken)read).ToString(Formatting.None),
            (Exception failure, _) => failure.Message == ((Exception)read).Message && HaveEqualMembers(written, read),
            (_, CollectionForm collection) => HaveEqualEntries(written, read, collection) && HaveEqualMembers(written, read),
            (IEnumerable items, _) => AreEqual(EntriesOf(items), EntriesOf((IEnumerable)read), hasOrder: items is not IDictionary)
                && HaveEqualMembers(written, read),
            (_, ForeignForm { HasConverter: true }) when !IsDuringRead && JsonOf(written) != JsonOf(read) => false,
            _ => HaveEqualMembers(written, read) && (form is ClassForm || ShowTheSame(written, read)),
        };
    }

    /// <summary>That of the application may compare less than all members, such as only an id.</summary>
    private static bool HasOwnEquals(Type type) => type.IsEnum
        || type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType is { } owner
        && owner != typeof(object) && owner != typeof(ValueType) && (FormCatalog.IsPlatform(owner) || OrleansCode.Declares(owner))
        && !type.IsAssignableTo(typeof(IEnumerable)) && !ClassLayout.IsTuple(type);

    private static List<Entry> EntriesOf(IEnumerable items) => items is IDictionary map
        ? [.. map.Keys.Cast<object>().Select(key => ((object?)key, map[key]))]
        : [.. items.Cast<object?>().Select(static item => ((object?)null, item))];

    /// <summary>A getter that throws for both instances shows no difference.</summary>
    private static object? Show(PropertyInfo getter, object instance)
    {
        try
        {
            return getter.GetValue(instance);
        }
        catch (TargetInvocationException failure)
        {
            return failure.InnerException!.GetType().FullName;
        }
    }

    /// <summary>Only its converter knows which private fields of a value matter.</summary>
    private string JsonOf(object value) => JsonConvert.SerializeObject(value, catalog.Settings);

    private bool HaveEqualEntries(object written, object read, CollectionForm form)
    {
        return (IsDuringRead || form.HaveOneComparer(written, read))
            && AreEqual([.. form.Code.EntriesOf(written)], [.. form.Code.EntriesOf(read)], form.HasOrder);
    }

    private bool AreEqual(List<Entry> written, List<Entry> read, bool hasOrder)
    {
        if (written.Count != read.Count)
        {
            return false;
        }

        if (hasOrder)
        {
            return written.Zip(read)
                .All(pair => AreEqual(pair.First.Key, pair.Second.Key) && AreEqual(pair.First.Value, pair.Second.Value));
        }

        // The entry with the same stored content comes first. In a cycle, the content depends on the way there, so a search follows.
        Contents contents = new(catalog);
        Dictionary<object, SortedSet<int>> alike = Enumerable.Range(0, read.Count).GroupBy(at => KindOf(read[at]))
            .ToDictionary(static group => group.Key, static group => new SortedSet<int>(group));
        SortedSet<int> open = [.. Enumerable.Range(0, read.Count)];
        return written.TrueForAll(entry =>
        {
            int found = (alike.GetValueOrDefault(KindOf(entry)) ?? []).Where(open.Contains).Concat(open)
                .FirstOrDefault(at => Try(entry.Key, read[at].Key) && Try(entry.Value, read[at].Value), -1);
            alike.GetValueOrDefault(KindOf(entry))?.Remove(found);
            return open.Remove(found);
        });

        object KindOf(Entry entry) => IsDuringRead ? entry.Key ?? entry.Value ?? "" : contents.Of(entry.Key ?? entry.Value);
    }

    /// <summary>Leaves no trace if the values differ.</summary>
    private bool Try(object? written, object? read)
    {
        StateComparison trial = new(catalog, new StateTrail()) { IsDuringRead = IsDuringRead, Outer = this };
        bool areEqual = trial.AreEqual(written, read);
        if (areEqual && trial._begun is { } equal)
        {
            _begun?.UnionWith(equal);
        }

        return areEqual;
    }

    /// <summary>Such a pair counts as equal, because its own comparison finds any difference.</summary>
    private bool HasBegun((object, object) pair) => _begun?.Contains(pair) == true || Outer?.HasBegun(pair) == true;

    private bool HaveEqualMembers(object written, object read)
    {
        ClassLayout layout = catalog.LayoutOf(read.GetType());
        if (written.GetType() != read.GetType())
        {
            return true;
        }

        // A callback after the read may fill an empty member, or empty one that a callback before the write has packed.
        ClassForm? form = catalog.Of(read.GetType()) as ClassForm;
        bool mayFill = form?.Contract.OnDeserializedCallbacks.Count > 0;
        bool mayEmpty = mayFill && form!.Contract.OnSerializingCallbacks.Count > 0;
        bool mayAskGetters = !IsDuringRead || ClassLayout.IsTuple(read.GetType());
        return Array.TrueForAll(layout.Slots, slot => slot.Get is null || (slot.Field is null && !mayAskGetters) || HaveEqual(slot))
            && Array.TrueForAll(layout.Compared, field => AreEqual(TypeText.Of(field), field.GetValue(written), field.GetValue(read)))
            && (IsDuringRead || Array.TrueForAll(layout.Hidden, field => Equals(field.GetValue(written), field.GetValue(read)))
                || Array.TrueForAll(layout.Getters, getter => ShowTheSame(getter, written, read)));

        bool HaveEqual(Slot slot)
        {
            (object? value, object? copy) = (slot.Get!(written), slot.Get(read));
            return (slot.Field is not null && (value is null ? mayFill : copy is null && mayEmpty)) || AreEqual(slot.Member, value, copy);
        }
    }

    /// <summary>For a class whose fields belong to .NET. One without any property could hide anything.</summary>
    private bool ShowTheSame(object written, object read)
    {
        PropertyInfo[] getters = Array.FindAll(read.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public), static one =>
            FormCatalog.IsPlatform(one.DeclaringType!)
                && one is { CanRead: true, PropertyType.IsByRefLike: false } && one.GetIndexParameters().Length == 0);
        return !ClassLayout.HasPlatformFields(read.GetType()) || (read.GetType().IsValueType && written.Equals(read))
            || (getters.Length > 0 && written.ToString() == read.ToString()
                && Array.TrueForAll(getters, getter => ShowTheSame(getter, written, read)));
    }

    /// <summary>A getter that depends on the time differs from itself too.</summary>
    private bool ShowTheSame(PropertyInfo getter, object written, object read)
    {
        (object? first, object? copy) = (Show(getter, written), Show(getter, read));
        return Try(first, copy) || !Try(first, Show(getter, written)) || AreEqual(getter.Name, first, copy);
    }

    private bool AreEqual(string member, object? written, object? read)
    {
        trail.Enter(member);
        bool areEqual = AreEqual(written, read);
        if (areEqual)
        {
            trail.Leave();
        }

        return areEqual;
    }

    private sealed class SamePair : IEqualityComparer<(object, object)>
    {
        public bool Equals((object, object) x, (object, object) y) =>
            ReferenceEquals(x.Item1, y.Item1) && ReferenceEquals(x.Item2, y.Item2);

        public int GetHashCode((object, object) obj) => RuntimeHelpers.GetHashCode(obj.Item1);
    }
}
