using System.Buffers.Binary;
using System.Text;

namespace RaftOrleans.Library;

/// <summary>The first byte of a message: how its JSON was written, and what its sender asks of the nodes.</summary>
[Flags]
internal enum MessageForm : byte
{
    None = 0,

    /// <summary>Written by <see cref="System.Text.Json.JsonSerializer"/>, as released versions did. It stands alone.</summary>
    Released = 1,

    /// <summary>Written by <see cref="ValueWriter"/>.</summary>
    Faithful = 2,

    /// <summary>The nodes check afterwards that the state can be kept, and take the command back if not.</summary>
    Checked = 4,

    /// <summary>The nodes refuse the command until they have agreed on the words that all of them know.</summary>
    AfterAgreement = 8,

    /// <summary>A trial has shown that the command does not let the state grow, so the nodes apply it whatever their quota says.</summary>
    Admitted = 16,
}

/// <summary>A message as it was read from its bytes.</summary>
internal readonly record struct TypedMessage(MessageForm Form, string Name, ReadOnlyMemory<byte> Json);

/// <summary>A message in the log: its form, a checksum, then its name and its JSON in UTF-8.</summary>
/// <remarks>
/// The checksum tells a command of a newer application, which stops a node, from bytes that no application has sent, which must not.
/// </remarks>
internal static class MessageBytes
{
    private const MessageForm Wishes = MessageForm.Checked | MessageForm.AfterAgreement | MessageForm.Admitted;
    private const byte Space = (byte)' ';
    private const int HeaderSize = 1 + Checksum.Size;

    public static ReadOnlyMemory<byte> Write(string name, ReadOnlySpan<byte> json, MessageForm form = MessageForm.Faithful)
    {
        int nameSize = Encoding.UTF8.GetByteCount(name);
        byte[] bytes = new byte[HeaderSize + nameSize + 1 + json.Length];
        Span<byte> content = bytes.AsSpan(HeaderSize);
        Encoding.UTF8.GetBytes(name, content);
        content[nameSize] = Space;
        json.CopyTo(content[(nameSize + 1)..]);
        bytes[0] = (byte)form;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(1), Checksum.Compute(content));
        return bytes;
    }

    /// <returns>False if these are not the bytes of a message.</returns>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out TypedMessage message)
    {
        message = default;
        MessageForm form = bytes.Length > HeaderSize ? (MessageForm)bytes.Span[0] : MessageForm.None;
        if (form != MessageForm.Released && (form & ~Wishes) != MessageForm.Faithful)
        {
            return false;
        }

        ReadOnlyMemory<byte> content = bytes[HeaderSize..];
        int space = content.Span.IndexOf(Space);
        if (space < 0 || BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[1..]) != Checksum.Compute(content.Span))
        {
            return false;
        }

        message = new TypedMessage(form, Encoding.UTF8.GetString(content.Span[..space]), content[(space + 1)..]);
        return true;
    }

    /// <summary>The message in words, for people who read a log.</summary>
    public static string Describe(ReadOnlyMemory<byte> bytes) =>
        TryRead(bytes, out _) ? Encoding.UTF8.GetString(bytes.Span[HeaderSize..]) : $"malformed command of {bytes.Length} bytes";
}
