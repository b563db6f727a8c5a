using System.Text;

namespace RaftOrleans.Storage;

/// <summary>The snapshot on a node's disk whose documents are in a store: its data is a mark and the name of the store.</summary>
/// <remarks>An earlier program takes the mark for an unknown version of the sessions, so its node stops and changes nothing.</remarks>
internal static class StoreReference
{
    /// <summary>No snapshot with a reference has more bytes, whatever its membership.</summary>
    public const int MaxBytes = 128 << 10;

    private static ReadOnlySpan<byte> Mark => "store "u8;

    public static Snapshot To(string store, Snapshot position) => position.With(new SnapshotBytes((byte[])[.. Mark, .. Encoding.UTF8.GetBytes(store)]));

    /// <returns>Null if the snapshot has its state itself.</returns>
    public static string? NameIn(Snapshot? snapshot) => snapshot?.FirstBytes is { Span: var data } && data.StartsWith(Mark)
        ? Encoding.UTF8.GetString(data[Mark.Length..])
        : null;
}
