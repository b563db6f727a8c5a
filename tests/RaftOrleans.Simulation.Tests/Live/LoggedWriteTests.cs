using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class LoggedWriteTests
{
    [Fact]
    public void A_line_knows_its_key_and_command_whatever_their_words_are_and_keeps_them_on_the_wire()
    {
        ReadOnlyMemory<byte> command = KeyValueCommand.Set("x 1", $"\"{new string('a', 500)}\"");
        ReadOnlyMemory<byte> similar = KeyValueCommand.Set("x 1", $"\"{new string('a', 499)}b\"");
        LogLine line = LogLines.Of(new LogEntry(1, 1, default, EntryKind.Command, command), new KeyValueStore(), isCommitted: true);

        LoggedWrite write = JsonSerializer.Deserialize<LogLine>(JsonSerializer.Serialize(line))!.ReadWrite();

        Assert.Equal(("x 1", true), (write.Key, write.IsSet));
        Assert.Equal(LoggedWrite.Of(command), write);
        Assert.NotEqual(LoggedWrite.Of(similar), write);
    }
}
