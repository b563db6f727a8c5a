using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Unicode;

namespace RaftOrleans.Grains;

/// <summary>Names the documents of grains. Each identity that Orleans accepts gets a name of its own that a document store accepts.</summary>
/// <remarks>
/// A name is the identity as text, in parts divided by slashes. If that text is too long or does not tell the identity exactly, the name is a
/// digest without a slash. Stored data depends on both forms, so they never change.
/// </remarks>
internal static class DocumentNames
{
    /// <summary>Characters of the identity that a digest shows to the readers of logs and messages.</summary>
    private const int ShownChars = 60;

    /// <summary>A part without slashes, different for every text.</summary>
    public static string Part(string text) =>
        text.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal);

    /// <param name="text">The name as text.</param>
    /// <param name="name">The name of the grain's state or reminder, if the document is one.</param>
    /// <param name="prefix">Begins the name if it is a digest.</param>
    public static string Choose(string text, GrainId grain, string name = "", string prefix = "") =>
        IsText(grain) && Fits(text) ? text : $"{prefix}#{Shown(grain)}#{DigestOf(grain, name)}";

    /// <summary>Whether the identity can be parsed from its text. Orleans keeps type and key as bytes, and divides the text at the first slash.</summary>
    public static bool IsText(GrainId grain) =>
        !grain.Key.AsSpan().IsEmpty && Utf8.IsValid(grain.Type.AsSpan()) && Utf8.IsValid(grain.Key.AsSpan()) && !grain.Type.AsSpan().Contains((byte)'/');

    /// <summary>Whether a document store accepts a name.</summary>
    public static bool Fits(string name) =>
        Utf8.FromUtf16(name, stackalloc byte[DocumentCommand.MaxNameBytes], out _, out _, replaceInvalidSequences: false) == OperationStatus.Done;

    private static string Shown(GrainId grain) =>
        string.Concat(Head(grain.Type.AsSpan()).Append((byte)'/').Concat(Head(grain.Key.AsSpan())).Take(ShownChars)
            .Select(static letter => char.IsAsciiLetterOrDigit((char)letter) ? (char)letter : '_'));

    private static byte[] Head(ReadOnlySpan<byte> bytes) => bytes[..Math.Min(bytes.Length, ShownChars)].ToArray();

    private static string DigestOf(GrainId grain, string name)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        AddCounted(grain.Type.AsSpan());
        AddCounted(grain.Key.AsSpan());

        // An encoding would replace half of a surrogate pair.
        byte[] units = new byte[name.Length * sizeof(char)];
        for (int i = 0; i < name.Length; i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(units.AsSpan(i * sizeof(char)), name[i]);
        }

        AddCounted(units);
        return Convert.ToHexStringLower(hash.GetHashAndReset());

        void AddCounted(ReadOnlySpan<byte> bytes)
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(length, bytes.Length);
            hash.AppendData(length);
            hash.AppendData(bytes);
        }
    }
}
