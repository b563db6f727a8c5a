namespace RaftOrleans.Library;

/// <content>
/// The form in which nodes compare their states: one part for each path of properties. It leaves out what may differ between equal copies: the
/// properties of other versions, and what the snapshots of earlier releases did not keep (kinds of collections, comparers, small shared objects).
/// </content>
internal sealed partial class ValueWriter
{
    /// <summary>A shared object with at most this many values is written in each of its places.</summary>
    private const int MaxRepeatedValues = 64;

    /// <summary>The part that is being written; null unless the writer writes parts.</summary>
    private StatePart? _part;

    public bool WritesParts => _part is not null;

    /// <summary>Writes a state as parts, holders before their members.</summary>
    public IEnumerable<StatePart> WriteParts(Shape shape, object state)
    {
        StatePart root = new(TypeText.Of(shape.Type));
        UsePart(root);
        try
        {
            Write(shape, state);
            WriteMore();
        }
        catch (ValueException failure) when (failure.Within(root.Name))
        {
            throw;
        }

        return root.All;
    }

    /// <summary>Leaves out a member that the last release wrote, so that nodes of both can still compare their parts.</summary>
    public void Omit(Member member)
    {
        _values++;
        if (_part is { IsRoot: false } && member.Shape is not ScalarShape { IsMutable: false })
        {
            _part.SetApart("without ignored members");
        }
    }

    /// <summary>Lets parts name flags in an order that does not depend on their values, which earlier releases did not.</summary>
    public bool SortsFlags()
    {
        _part?.SetApart("with sorted flags");
        return _part is not null;
    }

    private bool IsRepeatedInParts(int size) => _part is not null && size is >= 0 and <= MaxRepeatedValues && _depth < MaxInlineDepth;

    private void UsePart(StatePart? part)
    {
        _part = part;
        Json = part?.Json ?? Json;
    }

    private void WritePart(StatePart holder, Member member, object owner)
    {
        if (holder.IsRoot)
        {
            // Which property meets a shared object first must not matter, because another version may lack that property.
            _seen = new(ReferenceEqualityComparer.Instance) { [owner] = Unfinished };
        }

        UsePart(holder.Of(member));
        Write(member.Shape, member.Get(owner), member, owner);
        if (holder.IsRoot)
        {
            WriteMore();
        }

        UsePart(holder);
    }
}

/// <summary>The values of one property in all objects that one path leads to.</summary>
internal sealed class StatePart
{
    /// <summary>Deeper properties are named by their classes, so that a recursive type has few parts.</summary>
    private const int MaxPathLength = 4;

    private readonly OrderedDictionary<string, StatePart> _all;
    private readonly Dictionary<Member, StatePart> _members = [];
    private readonly string _first;
    private readonly int _length;
    private SortedSet<string>? _notes;
    private HashSet<object>? _large;

    public StatePart(string state) => (Name, _first, _all) = (state, "", new() { [""] = this });

    private StatePart(string name, StatePart holder) => (Name, _first, _length, _all) = (name, holder.IsRoot ? name : holder._first, holder._length + 1, holder._all);

    public string Name { get; }

    /// <summary>Nodes compare the parts that have the same label.</summary>
    public string Label => Name + _all[_first].Notes;

    public JsonOutput Json { get; } = new();

    public bool IsRoot => _length == 0;

    /// <summary>All parts of the state. The root has content only where it is a collection or has a converter.</summary>
    public IEnumerable<StatePart> All => _all.Values.Where(static part => !part.IsRoot || part.Json.Length > "{}".Length);

    private string Notes => string.Concat((_notes ?? []).Select(static note => $" ({note})"))
        + (_large is null ? "" : FormattableString.Invariant($" (with {_large.Count} shared)"));

    /// <summary>Changes the labels within this property of the state, because some builds write other bytes for equal values.</summary>
    public void SetApart(string note) => (_all[_first]._notes ??= new(StringComparer.Ordinal)).Add(note);

    /// <summary>Notes a shared object that is too large to be repeated. In a build with fewer members, it may not be.</summary>
    public void NoteLarge(object shared) => (_all[_first]._large ??= new(ReferenceEqualityComparer.Instance)).Add(shared);

    public StatePart Of(Member member)
    {
        if (!_members.TryGetValue(member, out StatePart? part))
        {
            string name = IsRoot ? member.CodeName
                : _length < MaxPathLength ? $"{Name}.{member.CodeName}"
                : $"{_first}...{TypeText.Of(member.DeclaringType)}.{member.CodeName}";
            _all.TryAdd(name, new StatePart(name, this));
            _members[member] = part = _all[name];
        }

        return part;
    }
}
