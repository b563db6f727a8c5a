using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>Several sets and deletes of a <see cref="KeyValueStore"/> as one command. The store applies all of them or none.</summary>
/// <remarks>
/// After the header of a command, each step is a whole command with its length, and a condition with its length. The condition is empty, or the
/// CRC-32C of the value that the key must hold. The result is <see cref="KeyValueStatus.Ok"/> or <see cref="KeyValueStatus.Mismatch"/>.
/// </remarks>
internal static class KeyValueBatch
{
    /// <param name="changes">Keys with the value as the store has returned it (null for any) and their new value (null to delete).</param>
    public static ReadOnlyMemory<byte> Make(IEnumerable<(string Key, string? Found, string? Json)> changes)
    {
        ArrayBufferWriter<byte> output = new();
        output.Write(new byte[KeyValueCommand.HeaderSize]);
        foreach ((string key, string? found, string? json) in changes)
        {
            Add((json is null ? KeyValueCommand.Delete(key) : KeyValueCommand.Set(key, json)).Span);
            Add(found is null ? [] : ConditionOf(Encoding.UTF8.GetBytes(found)));
        }

        byte[] command = output.WrittenSpan.ToArray();
        KeyValueCommand.Seal(command, KeyValueOperation.Batch);
        return command;

        void Add(ReadOnlySpan<byte> bytes) => output.Advance(KeyValueFormat.WriteCounted(output.GetSpan(KeyValueFormat.CountedSize(bytes.Length)), bytes));
    }

    /// <returns>The steps; null if the command is not a valid batch.</returns>
    public static List<(ReadOnlyMemory<byte> Command, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Condition)>? Read(ReadOnlyMemory<byte> command)
    {
        if (command.Span is not [KeyValueFormat.Version, (byte)KeyValueOperation.Batch, ..] || command.Length <= KeyValueCommand.HeaderSize
            || BinaryPrimitives.ReadUInt32LittleEndian(command.Span[2..]) != KeyValueCommand.ChecksumOf(command.Span))
        {
            return null;
        }

        List<(ReadOnlyMemory<byte>, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>)> steps = [];
        for (ReadOnlyMemory<byte> rest = command[KeyValueCommand.HeaderSize..]; !rest.IsEmpty;)
        {
            if (!KeyValueFormat.TryReadCounted(ref rest, KeyValueCommand.MaxCommandBytes, out ReadOnlyMemory<byte> step)
                || !KeyValueFormat.TryReadCounted(ref rest, Checksum.Size, out ReadOnlyMemory<byte> condition)
                || KeyValueCommandView.Read(step, out KeyValueCommandView view) is not null
                || view.Operation is not (KeyValueOperation.Set or KeyValueOperation.Delete))
            {
                return null;
            }

            steps.Add((step, view.Key, condition));
        }

        return steps;
    }

    public static byte[] ConditionOf(ReadOnlySpan<byte> value)
    {
        byte[] condition = new byte[Checksum.Size];
        BinaryPrimitives.WriteUInt32LittleEndian(condition, Checksum.Compute(value));
        return condition;
    }
}
