using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>An array. One with several dimensions is written as its lengths and its elements.</summary>
internal sealed class ArrayShape(Type type, ShapeCatalog catalog) : Shape(type)
{
    private Shape Element => field ??= catalog.Of(Type.GetElementType()!);

    /// <summary>Records compare arrays by reference, and <c>[]</c> is always this one.</summary>
    private object Empty => field ??= typeof(Array).GetMethod(nameof(Array.Empty))!.MakeGenericMethod(Type.GetElementType()!).Invoke(null, null)!;

    public override Identity Identity => Identity.BeforeContent;

    /// <summary>An array of a derived class can stand in the place of an array of its base.</summary>
    public override bool HasSubtypes => Element.HasSubtypes;

    public override IEnumerable<Shape> Elements => [Element];

    public override void Write(ValueWriter writer, object value)
    {
        Array array = (Array)value;
        if (Type.IsSZArray)
        {
            writer.WriteArray(Element, array.Cast<object?>());
            return;
        }

        using ValueWriter.Level level = writer.Open('[');
        IEnumerable<int> dimensions = Enumerable.Range(0, array.Rank);
        writer.WriteArray(catalog.Of(typeof(int)), dimensions.Select(array.GetLength).Concat(dimensions.Select(array.GetLowerBound)));
        writer.WriteArray(Element, array.Cast<object?>());
    }

    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header)
    {
        ValueReader.Expect(json.TokenType, JsonTokenType.StartArray);
        int rank = Type.GetArrayRank();
        int[] bounds = [];
        if (!Type.IsSZArray)
        {
            json.Read();
            bounds = [.. reader.ReadArray<int>(ref json, catalog.Of(typeof(int)))];
            json.Read();
        }

        // The elements may refer to the array, so it must exist before them.
        int count = Count(json);
        if (count == 0 && Type.IsSZArray)
        {
            json.Skip();
            return Empty;
        }

        int[] lengths = Type.IsSZArray ? [count] : bounds[..rank];
        int[] first = Type.IsSZArray ? [0] : bounds[rank..];
        Array array = lengths.Aggregate(1L, static (product, length) => checked(product * length)) == count
            ? Array.CreateInstanceFromArrayType(Type, lengths, first)
            : throw new ValueException("has other lengths than elements");
        reader.Remember(header.Id, array);
        int[] place = [.. first];
        foreach (object? element in reader.ReadArray<object?>(ref json, Element))
        {
            array.SetValue(element ?? Element.Null(Type.GetElementType()!), place);
            for (int dimension = rank - 1; dimension >= 0 && ++place[dimension] == first[dimension] + lengths[dimension]; dimension--)
            {
                place[dimension] = first[dimension];
            }
        }

        if (!Type.IsSZArray)
        {
            json.Read();
        }

        return array;
    }

    private static int Count(Utf8JsonReader json)
    {
        int count = 0;
        for (; json.Read() && json.TokenType != JsonTokenType.EndArray; count++)
        {
            json.Skip();
        }

        return count;
    }
}

/// <summary>A view of another value, such as a <c>ReadOnlyCollection</c> of a list. The value may stand elsewhere, too, and the view follows it.</summary>
/// <remarks>The marks in its place are those of the value, so all views of one kind of one value become one view.</remarks>
internal sealed class ViewShape(Type type, Type viewed, Func<object, object?> unwrap, Func<object?, object> wrap, ShapeCatalog catalog) : Shape(type)
{
    private Shape Viewed => field ??= catalog.Of(viewed);

    public override IEnumerable<Shape> Elements => [Viewed];

    public object? Unwrap(object view) => unwrap(view);

    public override void Write(ValueWriter writer, object value) => writer.Write(Viewed, unwrap(value));

    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header) =>
        reader.Read(ref json, Viewed) is var content && content is not null && !Type.IsValueType ? reader.ViewOf(content, Type, wrap) : wrap(content);
}
