using System.Text.Json;

namespace RaftOrleans.Core.Tests;

public sealed class ReadableJsonEncoderTests
{
    private static readonly JsonSerializerOptions Options = new() { Encoder = ReadableJsonEncoder.Instance };

    [Theory]
    [InlineData("😀é<>&'", "😀é<>&'")]
    [InlineData("a\"\\\n\u0001", "a\\\"\\\\\\n\\u0001")]
    [InlineData("\u2028", "\\u2028")]
    [InlineData("", "")]
    public void Text_stands_there_as_itself(string text, string written)
    {
        string json = JsonSerializer.Serialize(text, Options);
        Assert.Equal($"\"{written}\"", json);
        Assert.Equal(text, JsonSerializer.Deserialize<string>(json));
        Assert.Equal(json, JsonSerializer.Serialize(JsonElement.Parse($"\"{written}\""), Options));
    }

    [Fact]
    public void Text_of_any_length_is_written_whole()
    {
        string text = string.Concat(Enumerable.Repeat("x😀\n", 5_000));
        Assert.Equal(text, JsonSerializer.Deserialize<string>(JsonSerializer.Serialize(text, Options)));
    }
}
