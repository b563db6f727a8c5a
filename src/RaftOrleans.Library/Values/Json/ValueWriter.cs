using System.Collections;
using System.Runtime.InteropServices;
using System.Text;

namespace RaftOrleans.Library;

/// <summary>How a <see cref="ValueWriter"/> writes.</summary>
/// <param name="IsProven">Whether each value with a converter of the application is read back and compared.</param>
/// <param name="IsOrdinal">Whether comparers that depend on a culture are written as ordinal ones.</param>
/// <param name="ListsDefaults">Whether the root gets <c>$defaults</c>.</param>
/// <param name="KeepsOmitted">Whether members are written in spite of <see cref="Member.IsOmitted"/>, as the last release did.</param>
internal readonly record struct WriteMode(bool IsProven = false, bool IsOrdinal = false, bool ListsDefaults = false, bool KeepsOmitted = false);

/// <summary>Writes a graph of objects as JSON from which a <see cref="ValueReader"/> creates an equal one, or throws a <see cref="ValueException"/>.</summary>
/// <remarks>Plain values give plain JSON. <see cref="Marks"/> appear only where something is shared, derived, or has a comparer.</remarks>
internal sealed partial class ValueWriter(ShapeCatalog catalog, WriteMode mode)
{
    /// <summary>From this level of JSON on, objects move to <c>$more</c>. So a chain of any length needs no stack, and any tool can parse it.</summary>
    private const int MaxInlineDepth = 24;

    /// <summary>The limit for what cannot move: structs and collections within each other.</summary>
    private const int MaxDepth = 256;

    /// <summary>Stands in <see cref="_seen"/> for an object whose end was not written yet.</summary>
    private const int Unfinished = -1;

    /// <summary>The objects that were met; for immutable ones, and for all in parts, how many values they have.</summary>
    private Dictionary<object, int>? _seen;
    private Dictionary<object, int>? _ids;

    /// <summary>For each property and its holder, whether it had its initial value everywhere.</summary>
    private Dictionary<(Member? Holder, Member Member), bool>? _defaults;
    private Queue<(object Value, Shape Shape, Member? Member, StatePart? Part)>? _more;
    private Member? _member;
    private bool _lacksIds;
    private int _values;
    private int _depth;
    private int _pins;

    public JsonOutput Json { get; private set; } = new();

    public WriteMode Mode => mode;

    /// <summary>Gets the shapes of classes and structs by the offsets of their JSON, if it is set.</summary>
    public Dictionary<int, ObjectShape>? Objects { get; init; }

    public ValueUse Use => catalog.Use;

    /// <summary>Whether code of the application takes part in reading, so that only reading proves that it works.</summary>
    public bool NeedsProof { get; private set; }

    /// <summary>Whether a comparer was met that depends on a culture.</summary>
    public bool HasMetCulture { get; private set; }

    /// <summary>The JSON of a value by its fields; null if it has none.</summary>
    public static byte[]? Fingerprint(Shape shape, object? value, ShapeCatalog catalog) => TryWrite(catalog, default, writer => writer.Write(shape, value));

    /// <summary>The JSON of the initial value of a member; null if it has none.</summary>
    public static byte[]? InitialJson(Member member, object? owner, ShapeCatalog catalog, WriteMode mode) =>
        TryWrite(catalog, mode, writer => writer.Write(member.Shape, member.Initial, member, owner));

    /// <summary>Writes a state or a message, always as a JSON object.</summary>
    public ReadOnlyMemory<byte> WriteRoot(Shape shape, object value) => WriteRoot(TypeText.Of(shape.Type), (shape, value), static (writer, root) =>
    {
        if (root.shape is ObjectShape)
        {
            writer.Write(root.shape, root.value);
            writer.Json.Length--;
        }
        else
        {
            writer.Json.Open('{');
            writer.Json.Name(Marks.Value);
            writer.Write(root.shape, root.value);
        }
    });

    /// <summary>Writes the result of a handler.</summary>
    public ReadOnlyMemory<byte> WriteResult(Shape shape, object? value) => WriteRoot(TypeText.Of(shape.Type), (shape, value), static (writer, root) =>
    {
        writer.Json.Raw("{\"ok\":true,\"result\":"u8);
        writer.Write(root.shape, root.value);
    });

    /// <summary>Writes a value in a place of a declared shape.</summary>
    /// <param name="member">The member, if it holds the value itself and not as an element.</param>
    public void Write(Shape declared, object? value, Member? member = null, object? owner = null)
    {
        _values++;
        if (value is null)
        {
            Json.Raw("null"u8);
            return;
        }

        if (declared is ScalarShape { IsMutable: false } && (value.GetType() == declared.Type || catalog.Of(value.GetType()) == declared))
        {
            declared.Write(this, value);
            return;
        }

        Shape shape = ShapeOf(declared, ref value);
        RequireKeepable(shape, value, member);
        string? held = shape.Type == typeof(object) ? catalog.Types.NameOfSentinel(value, _member?.DeclaringType) : (shape as ObjectShape)?.Statics.NameOf(value);
        bool isTracked = (shape.Identity != Identity.None || IsMutableBox(declared, shape))
            && held is null && !IsEmptyForEver(shape, value) && !(_depth == 0 && shape is ObjectShape { IsFlat: true });
        if (isTracked && TryWriteReference(declared, shape, value, ref isTracked))
        {
            return;
        }

        int before = _values;
        WriteMarked(shape, value, new ValueMarks(isTracked ? IdOf(value) : 0, TypeOf(declared, shape), held, ComparerOf(shape, value, member, owner)));
        if (isTracked && (WritesParts || shape.Identity == Identity.AfterContent))
        {
            _seen![value] = _values - before;
        }
    }

    public void WriteMember(Member member, object owner)
    {
        (Member? holder, StatePart? part) = (_member, _part);
        _member = member;
        try
        {
            if (part is not null)
            {
                WritePart(part, member, owner);
                return;
            }

            Json.Raw(member.NameJson);
            int start = Json.Length;
            Write(member.Shape, member.Get(owner), member, owner);
            if (mode.ListsDefaults)
            {
                ref bool isDefault = ref CollectionsMarshal.GetValueRefOrAddDefault(_defaults ??= [], (holder, member), out bool wasMet);
                isDefault = (isDefault || !wasMet) && member.IsInitial(Json.Written[start..]);
            }
        }
        catch (ValueException failure) when (failure.Within($".{member.CodeName}"))
        {
            throw;
        }
        catch (Exception failure) when (failure is not ValueException && !ApplicationFailures.IsOfThisMachine(failure))
        {
            throw ValueException.Of(failure, "cannot be written", $".{member.CodeName}");
        }
        finally
        {
            _member = holder;
        }
    }

    public void WriteArray<T>(Shape declared, IEnumerable<T> elements)
    {
        using Level level = Open('[');
        int at = 0;
        try
        {
            foreach (T element in elements)
            {
                Write(declared, element);
                at++;
            }
        }
        catch (ValueException failure) when (failure.Within($"[{at}]"))
        {
            throw;
        }
    }

    /// <summary>Begins an object or an array, which ends when the result is disposed.</summary>
    public Level Open(char bracket)
    {
        if (++_depth > MaxDepth)
        {
            throw new ValueException($"lies in more than {MaxDepth} levels of structs and collections; make the type that contains itself a class");
        }

        Json.Open(bracket);
        return new Level(this, bracket == '{' ? '}' : ']');
    }

    /// <summary>Keeps objects in their places, however deep, until the result is disposed.</summary>
    public Pin PinIf(bool condition)
    {
        _pins += condition ? 1 : 0;
        return new Pin(condition ? this : null);
    }

    public void DemandProof() => NeedsProof = true;

    /// <summary>A text by which keys get the same order in every process.</summary>
    public string SortKey(Shape shape, object? key) => key as string ?? Encoding.UTF8.GetString(TryWrite(catalog, default, writer => writer.Write(shape, key)) ?? []);

    private static byte[]? TryWrite(ShapeCatalog catalog, WriteMode mode, Action<ValueWriter> write)
    {
        try
        {
            ValueWriter writer = new(catalog, mode);
            write(writer);
            return writer._more is null ? writer.Json.Written.ToArray() : null;
        }
        catch (Exception failure) when (!ApplicationFailures.IsOfThisMachine(failure))
        {
            return null;
        }
    }

    /// <summary>Empty arrays and empty immutable collections are one object in any case.</summary>
    private static bool IsEmptyForEver(Shape shape, object value) =>
        value is Array { Length: 0, Rank: 1 } || (shape is CollectionShape { IsMutable: false } && value is ICollection { Count: 0 });

    /// <param name="open">Writes the root without its closing brace.</param>
    private ReadOnlyMemory<byte> WriteRoot<T>(string name, T root, Action<ValueWriter, T> open)
    {
        try
        {
            // Only the second reference shows that an object needs an id. Then everything is written once more.
            for (int pass = 0; pass == 0 || _lacksIds; pass++)
            {
                if (pass > 1)
                {
                    throw new ValueException("has a property that creates new shared objects at each call; store them in a field");
                }

                (Json.Length, _lacksIds, _seen, _defaults) = (0, false, null, null);
                Objects?.Clear();
                open(this, root);
                WriteMore();
                RequireNoneHidden();
            }
        }
        catch (ValueException failure) when (failure.Within(name))
        {
            throw;
        }
        catch (Exception failure) when (failure is not ValueException && !ApplicationFailures.IsOfThisMachine(failure))
        {
            throw ValueException.Of(failure, "cannot be written", name);
        }

        WriteDefaults();
        Json.Close('}');
        return Json.Memory;
    }

    private void WriteMore()
    {
        if (_more is not { Count: > 0 })
        {
            return;
        }

        Json.Name(Marks.More);
        using Level level = Open('[');
        while (_more.TryDequeue(out (object Value, Shape Shape, Member? Member, StatePart? Part) next))
        {
            (Member? member, StatePart? part) = (_member, _part);
            _member = next.Member;
            UsePart(next.Part);
            try
            {
                WriteMarked(next.Shape, next.Value, new ValueMarks(IdOf(next.Value), null, null, ComparerOf(next.Shape, next.Value, null, null)));
            }
            catch (ValueException failure) when (failure.Within($"...({TypeText.Of(next.Shape.Type)})"))
            {
                throw;
            }

            _member = member;
            UsePart(part);
        }
    }

    private void WriteDefaults()
    {
        if (_defaults?.ContainsValue(true) != true)
        {
            return;
        }

        Json.Name(Marks.Defaults);
        using Level level = Open('[');
        foreach (IGrouping<string, bool> word in _defaults
            .GroupBy(static one => ValueWords.OfMember(one.Key.Holder?.Name ?? "", one.Key.Member.Name), static one => one.Value, StringComparer.OrdinalIgnoreCase)
            .Where(static word => !word.Contains(false)).OrderBy(static word => word.Key, StringComparer.Ordinal))
        {
            Json.Text(word.Key);
        }
    }

    private int IdOf(object value) => _ids?.GetValueOrDefault(value) ?? 0;

    /// <summary>Writes a reference if the object was written before, or lies too deep to be written here.</summary>
    private bool TryWriteReference(Shape declared, Shape shape, object value, ref bool isTracked)
    {
        _seen ??= new(ReferenceEqualityComparer.Instance);
        bool isKnown = !_seen.TryAdd(value, Unfinished);
        int size = isKnown ? _seen[value] : Unfinished;
        if (isKnown && IsRepeatedInParts(size))
        {
            _seen[value] = Unfinished;
            return false;
        }

        if (size > MaxRepeatedValues)
        {
            _part?.NoteLarge(value);
        }

        if (isKnown && size == Unfinished && shape.Identity == Identity.AfterContent)
        {
            // The reader does not have an immutable collection before its elements. An element that refers to it gets an equal one.
            isTracked = false;
            return false;
        }

        if (!isKnown)
        {
            if (shape is not ObjectShape { Identity: Identity.BeforeContent } || _depth < MaxInlineDepth || _pins > 0)
            {
                return false;
            }

            (_more ??= []).Enqueue((value, shape, _member, _part));
        }

        using Level level = Open('{');
        if (_part is null)
        {
            _ids ??= new(ReferenceEqualityComparer.Instance);
            _lacksIds |= _ids.TryAdd(value, _ids.Count + 1) && isKnown;
            Json.Name(Marks.Ref);
            Json.Number(_ids[value]);
        }

        WriteText(Marks.Type, TypeOf(declared, shape));
        return true;
    }

    private void WriteMarked(Shape shape, object value, in ValueMarks marks)
    {
        if (shape is not ObjectShape && marks is (0, null, null, null))
        {
            shape.Write(this, value);
            return;
        }

        using Level level = Open('{');
        if (Objects is not null && shape is ObjectShape members)
        {
            Objects[Json.Length - 1] = members;
        }

        if (marks.Id != 0)
        {
            Json.Name(Marks.Id);
            Json.Number(marks.Id);
        }

        WriteText(Marks.Type, marks.Type);
        WriteText(Marks.Static, _part is null ? marks.Static : null);
        WriteComparer(marks.Comparer);
        if (shape is not ObjectShape)
        {
            Json.Name(Marks.Value);
        }

        shape.Write(this, value);
    }

    private void WriteText(ReadOnlySpan<byte> mark, string? text)
    {
        if (text is not null)
        {
            Json.Name(mark);
            Json.Text(text);
        }
    }

    /// <summary>An open object or array.</summary>
    internal readonly struct Level(ValueWriter writer, char end) : IDisposable
    {
        public void Dispose()
        {
            writer.Json.Close(end);
            writer._depth--;
        }
    }

    internal readonly struct Pin(ValueWriter? writer) : IDisposable
    {
        public void Dispose() => _ = writer is null ? 0 : writer._pins--;
    }

    /// <param name="Comparer">Its name, the comparer itself if it is an object of the application, or null for the usual one.</param>
    private readonly record struct ValueMarks(int Id, string? Type, string? Static, object? Comparer);
}
