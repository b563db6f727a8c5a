using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace RaftOrleans.Core;

/// <summary>Escapes only what JSON requires and what a terminal or page would not show. The encoders of .NET also escape emoji.</summary>
internal sealed class ReadableJsonEncoder : JavaScriptEncoder
{
    private static readonly JavaScriptEncoder Escapes = UnsafeRelaxedJsonEscaping;

    private ReadableJsonEncoder()
    {
    }

    /// <summary>The only one there needs to be.</summary>
    public static ReadableJsonEncoder Instance { get; } = new();

    /// <summary>For JSON that people may read, such as a value in a log.</summary>
    internal static JsonSerializerOptions Options { get; } = new() { Encoder = Instance };

    /// <inheritdoc/>
    public override int MaxOutputCharactersPerInputCharacter => Escapes.MaxOutputCharactersPerInputCharacter;

    /// <inheritdoc/>
    public override bool WillEncode(int unicodeScalar) =>
        !Rune.IsValid(unicodeScalar) || (new Rune(unicodeScalar).IsBmp && Escapes.WillEncode(unicodeScalar));

    /// <inheritdoc/>
    public override unsafe int FindFirstCharacterToEncode(char* text, int textLength)
    {
        ReadOnlySpan<char> left = new(text, textLength);
        while (!left.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(left, out Rune rune, out int length) != System.Buffers.OperationStatus.Done || WillEncode(rune.Value))
            {
                return textLength - left.Length;
            }

            left = left[length..];
        }

        return -1;
    }

    /// <inheritdoc/>
    public override unsafe bool TryEncodeUnicodeScalar(int unicodeScalar, char* buffer, int bufferLength, out int numberOfCharactersWritten) =>
        Escapes.TryEncodeUnicodeScalar(unicodeScalar, buffer, bufferLength, out numberOfCharactersWritten);
}
