using System.Buffers;
using System.IO.Pipelines;

namespace RaftOrleans.Grains;

/// <summary>The four bytes by which each end of a connection says, before TLS begins, whether it uses the secret.</summary>
/// <remarks>
/// They only make errors clear. Neither end falls back to plain text, so changing them gains nothing. Orleans' own connections begin with a
/// length of at most 1,024, and direct connections with a <see cref="DirectRecords.Kind"/>, so neither is mistaken for a greeting.
/// </remarks>
internal static class PortGreeting
{
    public const int Size = 4;

    /// <summary>The limit for each step of a handshake.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The first bytes of a caller with the secret, and the answer of a protected port to any caller.</summary>
    public static ReadOnlyMemory<byte> Protected { get; } = "RFS1"u8.ToArray();

    /// <summary>The answer of an unprotected port to a caller with the secret.</summary>
    public static ReadOnlyMemory<byte> Unprotected { get; } = "RFS0"u8.ToArray();

    public static bool Begins(this ReadOnlyMemory<byte> greeting, in ReadOnlySequence<byte> input) =>
        new SequenceReader<byte>(input).IsNext(greeting.Span);

    /// <summary>Waits for the first bytes, and consumes them only if they are a greeting.</summary>
    public static async Task<Opening> ReadAsync(PipeReader input, CancellationToken cancellation)
    {
        ReadResult read = await input.ReadAtLeastAsync(Size, cancellation);
        Opening opening = read.IsCanceled || read.Buffer.IsEmpty ? Opening.Closed
            : Protected.Begins(read.Buffer) ? Opening.Protected
            : Unprotected.Begins(read.Buffer) ? Opening.Unprotected
            : Opening.Other;
        input.AdvanceTo(read.Buffer.GetPosition(opening is Opening.Protected or Opening.Unprotected ? Size : 0));
        return opening;
    }
}

/// <summary>How the other end has begun a connection.</summary>
internal enum Opening
{
    Closed,
    Protected,
    Unprotected,
    Other,
}
