using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>What a node answers: <c>{"ok":true,"result":...}</c>, or <c>{"ok":false,"error":"..."}</c>.</summary>
internal static class HandlerAnswer
{
    /// <summary>
    /// The answer to a command that some node may not know. It does not say what is unknown, because old and new nodes must give the same bytes.
    /// </summary>
    public static ReadOnlyMemory<byte> NotAgreed { get; } = """
        {"ok":false,"error":"some node may not know this command or a part of it yet; update the application on all silos first","agreed":false}
        """u8.ToArray();

    /// <summary>The answer to a command while the quota is used up. The sender asks its <see cref="QuotaGate"/>.</summary>
    public static ReadOnlyMemory<byte> Full { get; } = """
        {"ok":false,"error":"the state has reached its quota, or must be measured first; only IRaftGroup<T> can still shrink it","full":true}
        """u8.ToArray();

    /// <summary>An answer of the library itself.</summary>
    public static byte[] Of<TResult>(TResult result) => JsonSerializer.SerializeToUtf8Bytes(new Success<TResult>(true, result), MessageJson.Options);

    public static byte[] Refuse(string error) => JsonSerializer.SerializeToUtf8Bytes(new Failure(false, error), MessageJson.Options);

    /// <summary>Reads an answer of the library itself.</summary>
    /// <exception cref="RaftCommandException">It is a refusal.</exception>
    public static TResult Read<TResult>(ReadOnlyMemory<byte> answer)
    {
        ThrowIfRefused(answer);
        return JsonSerializer.Deserialize<Success<TResult>>(answer.Span, MessageJson.Options)!.Result;
    }

    /// <exception cref="RaftCommandException">The answer is a refusal.</exception>
    public static void ThrowIfRefused(ReadOnlyMemory<byte> answer)
    {
        if (!answer.Span.StartsWith("{\"ok\":true"u8))
        {
            throw new RaftCommandException(JsonSerializer.Deserialize<Failure>(answer.Span, MessageJson.Options)?.Error ?? "no reason");
        }
    }

    private sealed record Success<TResult>(bool Ok, TResult Result);

    private sealed record Failure(bool Ok, string Error);
}
