using System.Buffers;
using System.Text.Json;
using Microsoft.Extensions.Options;
using Orleans.Serialization;

namespace RaftOrleans.Grains;

/// <summary>What a read or a write knows of the bytes of a state. It travels in the ETag.</summary>
/// <param name="Classes">The hash of the classes that the build has used for the state.</param>
/// <param name="IsPartial">Whether the bytes have a member that those classes lack.</param>
internal readonly record struct StateView(ulong Classes, bool IsPartial);

/// <summary>
/// Orleans' JSON with its holes closed, for applications that have chosen no serializer. What it writes, it reads back equal. Thread-safe.
/// </summary>
/// <remarks>Each call reports through a trail, which ends at the cause after a failure.</remarks>
internal sealed class DefaultFormat(IOptions<OrleansJsonSerializerOptions> json)
{
    private const int MaxSpareBytes = 1 << 20;

    private static readonly JsonDocumentOptions Parsing = new() { MaxDepth = FormCatalog.MaxDepth };

    /// <summary>The buffer of this thread's last write. The JSON writer asks for several times the room that it then uses.</summary>
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _spare;

    public FormCatalog Catalog { get; } = new(json.Value.JsonSerializerSettings);

    public UsedClasses Used { get; } = new();

    public (T? State, StateView View) Read<T>(ReadOnlyMemory<byte> bytes, StateTrail trail)
    {
        using JsonDocument stored = JsonDocument.Parse(bytes, Parsing);
        StateReader reader = new(Catalog, trail, stored.RootElement, needsParts: false);
        return ((T?)reader.Read(Catalog.RootOf(typeof(T))).Value, new StateView(trail.Hash, reader.IsPartial));
    }

    /// <param name="earlier">The JSON that this write replaces, if it may have members that the classes lack.</param>
    /// <exception cref="Exception">The state would not come back as it is, or code of the application has failed.</exception>
    public (byte[] Bytes, StateView View) Write<T>(ReadOnlySpan<byte> prefix, T state, ReadOnlyMemory<byte> earlier, StateTrail trail)
    {
        // A getter of the application may write another state meanwhile.
        (ArrayBufferWriter<byte> output, _spare) = (_spare ?? new(), null);
        output.Write(prefix);
        bool isSure = earlier.IsEmpty ? Write(output, state, kept: null, stored: null, trail) : WriteOver(output, state, earlier, trail);
        byte[] bytes = output.WrittenSpan.ToArray();
        output.ResetWrittenCount();
        _spare = output.Capacity <= MaxSpareBytes ? output : null;
        if (isSure)
        {
            return (bytes, new StateView(trail.Hash, IsPartial: false));
        }

        (T? copy, StateView view) = Read<T>(bytes.AsMemory(prefix.Length), trail);
        RequireEqual(state, copy, trail);
        return (bytes, view);
    }

    /// <exception cref="InvalidOperationException">They differ.</exception>
    public void RequireEqual<T>(T state, T? copy, StateTrail trail)
    {
        if (!new StateComparison(Catalog, trail).AreEqual(state, copy))
        {
            throw new InvalidOperationException(
                "it would come back changed; give [Id] to the field that holds the value, keep it in a plain class or collection,"
                + " create a comparer of your own in the initializer, or give the member [JsonIgnore] if it need not be stored");
        }
    }

    /// <returns>Whether the types prove the result.</returns>
    private bool Write<T>(ArrayBufferWriter<byte> output, T state, KeptMembers? kept, StoredPart? stored, StateTrail trail)
    {
        StateWriter writer = new(Catalog, trail, kept);
        writer.Write(output, state, Catalog.RootOf(typeof(T)), stored);
        return writer.IsSure && kept is null;
    }

    private bool WriteOver<T>(ArrayBufferWriter<byte> output, T state, ReadOnlyMemory<byte> earlier, StateTrail trail)
    {
        using JsonDocument stored = JsonDocument.Parse(earlier, Parsing);
        StateReader reader = new(Catalog, new StateTrail(), stored.RootElement, needsParts: true);
        Found found = reader.Read(Catalog.RootOf(typeof(T)));
        if (!reader.IsPartial)
        {
            return Write(output, state, kept: null, stored: null, trail);
        }

        Contents contents = new(Catalog);
        _ = (contents.Of(found.Value), contents.Of(state));
        KeptMembers kept = new(Catalog, reader, contents);
        if (ActivationFence.IsTransactional<T>() && found.Part is { Form: ClassForm record })
        {
            StoredPart arranged = new TransactionParts(Catalog, reader, contents, record, found.Part).ArrangeFor(state!);
            return Write(output, state, kept, arranged, trail);
        }

        bool isSure = Write(output, state, kept, found.Part, trail);
        kept.RequireAllPlaced(found.Part);
        return isSure;
    }
}
