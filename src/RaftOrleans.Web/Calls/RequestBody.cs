using System.Globalization;
using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using RaftOrleans.Verification;
using ReadResult = System.IO.Pipelines.ReadResult;

namespace RaftOrleans.Web;

/// <summary>The JSON object of a request, before <see cref="RequestBinder"/> makes a record of it.</summary>
internal static class RequestBody
{
    private static readonly JsonDocumentOptions Strict = new()
    {
        MaxDepth = ApiJson.MaxDepth,
        AllowDuplicateProperties = false,
    };

    /// <summary>Bytes of an escape like <c>\u00e9</c>.</summary>
    private const int EscapeLength = 6;

    private const int LongestValue = 40;

    /// <summary>The text of a field.</summary>
    /// <exception cref="ApiException">It holds half a surrogate pair.</exception>
    public static string TextOf(string name, JsonElement value)
    {
        try
        {
            return value.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw ApiException.Invalid(name, $"{name} is not text: it contains an unpaired surrogate");
        }
    }

    /// <summary>Reads the body of a request.</summary>
    /// <exception cref="ApiException">It is too large, not JSON by its type or its content, or not an object.</exception>
    public static async ValueTask<JsonElement> ReadAsync(HttpRequest request, int maxBytes, bool isOptional, CancellationToken cancellation)
    {
        byte[] bytes = await ReadBytesAsync(request, maxBytes, cancellation);
        if (bytes.Length == 0 && isOptional)
        {
            return JsonElement.Parse("{}");
        }

        if (!IsJson(request))
        {
            throw WrongMediaType(request.ContentType);
        }

        JsonElement root = Parse(bytes);
        return root.ValueKind == JsonValueKind.Object
            ? root
            : throw ApiException.Invalid("body", $"the body is {Describe(root)}; it must be a JSON object");
    }

    /// <summary>The answer to a body of another type than JSON.</summary>
    public static ApiException WrongMediaType(string? contentType) =>
        new(
            StatusCodes.Status415UnsupportedMediaType,
            $"the body's type is {(string.IsNullOrEmpty(contentType) ? "not given" : $"'{contentType}'")}; send "
            + "'Content-Type: application/json'",
            HeaderNames.ContentType);

    private static bool IsJson(HttpRequest request) => request.HasJsonContentType()
        && HeaderUtilities.RemoveQuotes(request.GetTypedHeaders().ContentType!.Charset).Value?.ToLowerInvariant() is null or "utf-8";

    // An escaped letter counts as one byte, so that clients that escape every letter beyond ASCII have the same limit.
    private static async ValueTask<byte[]> ReadBytesAsync(HttpRequest request, int maxBytes, CancellationToken cancellation)
    {
        if (request.ContentLength > (long)maxBytes * EscapeLength)
        {
            throw TooLarge(maxBytes);
        }

        long escapes = 0;
        using MemoryStream bytes = new((int)Math.Min(request.ContentLength ?? 0, maxBytes));
        PipeReader reader = request.BodyReader;

        // Cancelled by a token, the read would stay open, and the server, which reads to the end of the body, would log an error.
        await using CancellationTokenRegistration registration = cancellation.Register(reader.CancelPendingRead);
        while (true)
        {
            ReadResult read = await reader.ReadAsync(CancellationToken.None);
            foreach (ReadOnlyMemory<byte> part in read.Buffer)
            {
                escapes += part.Span.Count("\\u"u8);
            }

            long length = bytes.Length + read.Buffer.Length;
            bool fits = length <= (long)maxBytes * EscapeLength && length - (escapes * (EscapeLength - 1)) <= maxBytes;
            if (fits)
            {
                foreach (ReadOnlyMemory<byte> part in read.Buffer)
                {
                    bytes.Write(part.Span);
                }
            }

            reader.AdvanceTo(read.Buffer.End);
            cancellation.ThrowIfCancellationRequested();
            if (!fits)
            {
                throw TooLarge(maxBytes);
            }

            if (read.IsCompleted)
            {
                return bytes.ToArray();
            }
        }
    }

    private static ApiException TooLarge(int maxBytes) =>
        new(StatusCodes.Status413PayloadTooLarge, $"the body is larger than {maxBytes} bytes", "body");

    private static JsonElement Parse(byte[] bytes)
    {
        if (!Utf8.IsValid(bytes))
        {
            throw ApiException.Invalid("body", "the body is not UTF-8");
        }

        try
        {
            return JsonElement.Parse(bytes, Strict);
        }
        catch (InvalidOperationException)
        {
            // Names are compared to find duplicates, and half a surrogate pair, written as an escape, is JSON but no text.
            throw ApiException.Invalid("body", "the name of a field is not text: it contains an unpaired surrogate");
        }
        catch (JsonException exception)
        {
            string place = exception.LineNumber is { } line
                ? string.Create(CultureInfo.InvariantCulture, $" at line {line + 1}, byte {(exception.BytePositionInLine ?? 0) + 1}")
                : "";
            throw ApiException.Invalid("body", $"the body is not JSON{place}: {JsonProblem.Reason(exception)}");
        }
    }

    /// <summary>A value for an error message: as it is written, or in words where that is long.</summary>
    public static string Describe(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => "an array",
        JsonValueKind.Object => "an object",
        _ when value.GetRawText().Length <= LongestValue => value.GetRawText(),
        JsonValueKind.Number => "a number",
        _ => "a string",
    };
}
