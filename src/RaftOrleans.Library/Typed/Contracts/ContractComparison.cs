using System.Numerics;

namespace RaftOrleans.Library;

internal enum ChangeEffect
{
    /// <summary>The build reads all stored values as they are, and can write some that the older build cannot read.</summary>
    Widens,

    /// <summary>The build would lose or change stored values. The older build can read what it writes.</summary>
    Loses,

    /// <summary>As <see cref="Loses"/>, but no reader would notice the change of a value.</summary>
    Alters,

    /// <summary>Neither build can read what the other one writes.</summary>
    Conflicts,
}

/// <param name="Text">The old form, the new form and the remedy.</param>
internal sealed record ContractChange(ChangeEffect Effect, string Text)
{
    /// <summary>Whether it matters even for an unused member of a withdrawn build, whose initial value logs and snapshots hold.</summary>
    public bool OutlastsRollback => Effect is ChangeEffect.Alters or ChangeEffect.Conflicts;
}

/// <summary>Follows the types of a stored contract and of a build side by side, and lists the changes that matter to stored values.</summary>
/// <remarks>The allowed changes must stay transitive, because a log can hold several contracts, and a build is compared with each.</remarks>
internal sealed class ContractComparison
{
    private const string AddAnother = "declare it as before, and add a member with another stored name for the new type";

    private static readonly Dictionary<string, (BigInteger Min, BigInteger Max)> Integers = new[]
    {
        RangeOf<byte>(), RangeOf<sbyte>(), RangeOf<short>(), RangeOf<ushort>(), RangeOf<int>(), RangeOf<uint>(), RangeOf<long>(), RangeOf<ulong>(),
        RangeOf<Int128>(), RangeOf<UInt128>(),
    }.ToDictionary();

    private readonly StoredContract _stored;
    private readonly StoredContract _build;
    private readonly bool _isInCommand;
    private readonly HashSet<(string Before, string After)> _seen = [];

    /// <summary>The collections whose elements are being compared. A class can be a collection of itself.</summary>
    private readonly HashSet<(string Before, string After)> _enclosing = [];
    private readonly List<ContractChange> _changes = [];

    /// <summary>The class that each interface in a command has replaced; null where the kind of collection is the same.</summary>
    private readonly Dictionary<InterfacePlace, Type?> _classes = [];

    /// <summary>The members of the state that hold a map or set behind an interface, by their names in C#.</summary>
    private HashSet<string> _heldInState = [];

    /// <summary>The member of the build whose type is being compared.</summary>
    private string? _member;

    private ContractComparison(StoredContract stored, StoredContract build, bool isInCommand) => (_stored, _build, _isInCommand) = (stored, build, isInCommand);

    public static List<ContractChange> Of(StoredContract stored, StoredContract build)
    {
        ContractComparison state = new(stored, build, isInCommand: false);
        if (stored.Machine != build.Machine)
        {
            state.Add(ChangeEffect.Conflicts, $"The state was named '{stored.Machine}' and is now named '{build.Machine}'; keep the name by [Alias(\"{stored.Machine}\")]");
        }

        state.CompareTypes(stored.State, build.State, $"The state was {stored.State} and is now {build.State}");
        return [.. state._changes, .. OfCommands(stored, build, state._heldInState)._changes];
    }

    /// <summary>The generic classes in commands that a build has replaced by interfaces of another kind.</summary>
    public static Dictionary<InterfacePlace, Type> ClassesBehindInterfaces(StoredContract stored, StoredContract build) =>
        OfCommands(stored, build, [])._classes.Where(static one => one.Value is not null)
            .ToDictionary(static one => one.Key, static one => one.Value!);

    /// <summary>The changes within the type of one command.</summary>
    public static List<ContractChange> OfCommand(StoredContract stored, StoredContract build, FormPart before, FormPart after)
    {
        ContractComparison command = new(stored, build, isInCommand: true);
        command.CompareParts(before.Code, before, after);
        return command._changes;
    }

    /// <summary>The values of a kind; null unless it is an integer of a fixed size.</summary>
    public static (BigInteger Min, BigInteger Max)? RangeOf(string kind) => Integers.TryGetValue(kind, out (BigInteger, BigInteger) range) ? range : null;

    private static ContractComparison OfCommands(StoredContract stored, StoredContract build, HashSet<string> heldInState)
    {
        ContractComparison commands = new(stored, build, isInCommand: true) { _heldInState = heldInState };
        commands.CompareValues(stored.Commands, build.Commands, "command", "[Alias(\"{0}\")]", ignoresCase: true);
        return commands;
    }

    private static (string, (BigInteger Min, BigInteger Max)) RangeOf<T>()
        where T : IBinaryInteger<T>, IMinMaxValue<T> => (typeof(T).Name, (BigInteger.CreateChecked(T.MinValue), BigInteger.CreateChecked(T.MaxValue)));

    /// <summary>Whether each value of one kind is read as the same value of another.</summary>
    private static bool Widens(string before, string after) => RangeOf(before) is not { } range
        ? (before, after) is (TypeForm.Abstract, TypeForm.Class)
        : after switch
        {
            nameof(BigInteger) => true,
            nameof(Decimal) => range.Max <= ulong.MaxValue,
            nameof(Double) => range.Max <= uint.MaxValue,
            _ => RangeOf(after) is { } wider && wider.Min <= range.Min && range.Max <= wider.Max,
        };

    /// <summary>The name under which a reader finds a stored one, or null.</summary>
    private static string? Match(string name, Dictionary<string, FormPart> before, Dictionary<string, FormPart> after, bool ignoresCase) =>
        after.ContainsKey(name) ? name
        : after.Keys.FirstOrDefault(other => ignoresCase && other.Equals(name, StringComparison.OrdinalIgnoreCase) && !before.ContainsKey(other));

    private static string[] Added(Dictionary<string, FormPart> before, Dictionary<string, FormPart> after, bool ignoresCase) =>
        [.. after.Keys.Except(before.Keys.Select(name => Match(name, before, after, ignoresCase)).OfType<string>())];

    /// <summary>Says that a name is gone, and what it may have become.</summary>
    private static string Gone(string what, string name, Dictionary<string, FormPart> after, string[] added) =>
        $"{what} was stored as '{name}' and is gone"
        + (added is [] ? "" : $", and the build has added {string.Join(", ", added.Take(3).Select(one => $"{after[one].Code} as '{one}'"))}");

    private void Add(ChangeEffect effect, string text) => _changes.Add(new ContractChange(effect, text));

    /// <param name="change">Describes the member that holds the type, before and after.</param>
    /// <param name="ignoresKind">Whether the caller has compared the kinds, by what the member holds.</param>
    private void CompareTypes(string before, string after, string change, bool ignoresKind = false)
    {
        if (_stored.Find(before, _isInCommand) is not { Kind: not TypeForm.Unsupported } old || _build.Find(after, _isInCommand) is not { } now)
        {
            return;
        }

        now = ignoresKind ? now with { Kind = old.Kind } : now;
        string remedy = $"{change}; {AddAnother}";
        if (!BecomesInterface(before, after, old.Kind != now.Kind, remedy) && old.Kind != now.Kind && !Widens(old.Kind, now.Kind))
        {
            bool narrows = Widens(now.Kind, old.Kind) || (_isInCommand && CollectionKinds.ClassBehind(after, before) is not null);
            Add(narrows ? ChangeEffect.Loses : ChangeEffect.Conflicts, remedy);
            return;
        }

        // A value without $type would become an object of the base class.
        if (old.Kind == TypeForm.Class && before != after && now.Values?.Values.Any(derived => derived.Type == before) == true)
        {
            Add(ChangeEffect.Conflicts, remedy);
            return;
        }

        if ((old.Priorities, now.Priorities) is ({ } first, { } second) && !first.Intersect(second).SequenceEqual(second.Intersect(first)))
        {
            Add(ChangeEffect.Alters, $"{before} had the priorities {string.Join(", ", first)}; keep the order of these values");
        }

        if (now.IsNeverNull && before.EndsWith('?'))
        {
            Add(ChangeEffect.Loses, remedy);
        }

        if (old.Kind != now.Kind || (old.IsNeverNull && !now.IsNeverNull))
        {
            Add(ChangeEffect.Widens, change);
        }

        if (_enclosing.Add((before, after)))
        {
            foreach ((string one, string other) in (old.Elements ?? []).Zip(now.Elements ?? []))
            {
                CompareTypes(one, other, change);
            }

            _enclosing.Remove((before, after));
        }

        if (_seen.Add((before, after)))
        {
            CompareMembers(old, now, after);
            (string noun, string attribute) = old.Kind == TypeForm.Enum ? ("value", "[JsonStringEnumMemberName(\"{0}\")]") : ("derived type", "[Alias(\"{0}\")]");
            CompareValues(old.Values ?? [], now.Values ?? [], noun, attribute, ignoresCase: old.Kind == TypeForm.Enum);
        }
    }

    /// <summary>Whether a command now declares an interface of its earlier collection; see <see cref="EarlierCollections"/>.</summary>
    private bool BecomesInterface(string before, string after, bool hasOtherKind, string remedy)
    {
        // New commands would bring hash tables into a member that the state shares.
        if (!_isInCommand || _member is null || _heldInState.Contains(_member))
        {
            return false;
        }

        InterfacePlace place = new(_member, after);
        Type? held = hasOtherKind ? CollectionKinds.ClassBehind(before, after) : null;
        if (!_classes.TryAdd(place, held) && _classes[place] != held)
        {
            // Two uses of a generic class differed, and a reader can no longer tell them apart.
            Add(ChangeEffect.Conflicts, remedy);
        }

        return held is not null;
    }

    private void CompareMembers(TypeForm old, TypeForm now, string type)
    {
        (Dictionary<string, FormPart> before, Dictionary<string, FormPart> after) = (old.Members ?? [], now.Members ?? []);
        string[] added = old.Kind == TypeForm.Abstract ? [] : Added(before, after, ignoresCase: true);
        foreach ((string name, FormPart part) in before)
        {
            if (Match(name, before, after, ignoresCase: true) is { } match)
            {
                (string? outer, _member) = (_member, after[match].Code);

                // Of two fields with one name, that of the base class is stored with an underscore. So a new field can take the name of an old one.
                ComparePlaces(name, part, after[match], before, isContested: added.Contains($"_{name}"));
                _member = outer;
            }
            else if (!now.HasRemoved(name))
            {
                Add(ChangeEffect.Loses, $"{Gone(part.Code, name, after, added)}; if it was renamed, keep the stored name by [JsonPropertyName(\"{name}\")],"
                    + $" and to drop its stored values, put [RemovedProperties(\"{name}\")] on {type}");
            }
        }

        foreach (string name in added)
        {
            if (old.HasRemoved(name))
            {
                Add(ChangeEffect.Loses, $"'{name}' was removed from {type} and is now {after[name].Code}, which would get the old values; choose another name");
            }
            else if (after[name].IsComputed)
            {
                Add(ChangeEffect.Alters, $"{after[name].Code} was not stored and is now stored as '{name}',"
                    + " but no constructor can compute it for the stored objects;"
                    + " give it a constant initializer, or compute it in its getter");
            }
        }

        foreach (string name in (old.Removed ?? []).Where(name => !now.HasRemoved(name) && !after.Keys.Contains(name, StringComparer.OrdinalIgnoreCase)))
        {
            Add(ChangeEffect.Loses, $"{type} had [RemovedProperties(\"{name}\")] and now lacks it; keep the attribute, because a log may still hold that name");
        }
    }

    /// <summary>Compares commands, values of an enum, constants or derived types. Unlike a member, none of them can be skipped where it is stored.</summary>
    /// <param name="attribute">What keeps a stored name, with <c>{0}</c> for that name.</param>
    private void CompareValues(Dictionary<string, FormPart> before, Dictionary<string, FormPart> after, string noun, string attribute, bool ignoresCase)
    {
        foreach ((string name, FormPart part) in before)
        {
            if (Match(name, before, after, ignoresCase) is { } match)
            {
                ComparePlaces(name, part, after[match], before, isContested: false);
            }
            else if (!_build.Types[_build.State].HasRemoved(name))
            {
                bool isConstant = part.Type is null && !ignoresCase;
                string keep = isConstant
                    ? "keep it in a class without public setters and without an == operator"
                    : $"if it was renamed, keep the stored name by {attribute.Replace("{0}", name, StringComparison.Ordinal)}";
                Add(ChangeEffect.Loses, $"{Gone($"The {(isConstant ? "constant" : noun)} {part.Code}", name, after, Added(before, after, ignoresCase))}; {keep},"
                    + $" and if no log or snapshot holds it any more, put [RemovedProperties(\"{name}\")] on {_build.State}");
            }
        }
    }

    /// <summary>Compares what one stored name stands for.</summary>
    /// <param name="isContested">Whether a new member has the same name in C#.</param>
    private void ComparePlaces(string name, FormPart old, FormPart now, Dictionary<string, FormPart> siblings, bool isContested)
    {
        if (old.Code != now.Code && (isContested || siblings.Values.Any(other => other.Code == now.Code)))
        {
            Add(ChangeEffect.Conflicts, $"'{name}' held {old.Code} and would now be read into {now.Code}; keep each stored name, and give a new member a name of its own");
        }
        else
        {
            CompareParts($"{now.Code}, stored as '{name}',", old, now);
        }
    }

    /// <summary>What a member holds if a build declares it as an interface; null if the declared types decide.</summary>
    private (string Before, string After)? KindsBehindInterface(FormPart old, FormPart now)
    {
        // A command arrives with a hash table there. Only in the state's own members can no handler have put another collection.
        bool isKnown = !_isInCommand
            && (now.Holds is not null || (old.Holds is not null && _stored.Types[_stored.State].Members?.ContainsValue(old) == true));
        return isKnown && (CollectionKinds.HeldBy(old, _stored), CollectionKinds.HeldBy(now, _build)) is ({ } before, { } after)
            ? (before, after)
            : null;
    }

    private void CompareParts(string place, FormPart old, FormPart now)
    {
        if (old.Type is not null && now.Type is not null)
        {
            (string Before, string After)? held = KindsBehindInterface(old, now);
            if (held is not null)
            {
                _heldInState.Add(now.Code);
            }

            if (held is var (one, other) && one != other)
            {
                Add(ChangeEffect.Conflicts, $"{place} held a {one} and now holds a {other}; {AddAnother}");
            }

            CompareTypes(old.Type, now.Type, $"{place} was {old.Type} and is now {now.Type}", ignoresKind: held is not null);
        }

        // A command brings its comparer along. A state gets it from a snapshot, but from the code when it replays the log.
        if (!_isInCommand && old.Comparer is not null && now.Comparer is not null && old.Comparer != now.Comparer)
        {
            Add(ChangeEffect.Alters, $"{place} had the comparer '{old.Comparer}' and now has '{now.Comparer}';"
                + " declare it as before, and add another collection for the new comparer");
        }

        (string?[] before, string?[] after) = (old.TupleNames ?? [], now.TupleNames ?? []);
        if (before.Zip(after).Any(pair => pair.First != pair.Second && pair.Second is not null && before.Contains(pair.Second)))
        {
            Add(ChangeEffect.Conflicts, $"{place} had the tuple elements ({string.Join(", ", before)}) and now has ({string.Join(", ", after)}); keep their order");
        }
    }
}
