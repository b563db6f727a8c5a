using System.Text;

namespace RaftOrleans.Verification.Tests.Text;

/// <summary>Text files in the encodings that editors use.</summary>
public sealed class TextFileTests
{
    private const string Sample = "{\"name\": \"Zoë 😀\"}\nsecond";

    public static TheoryData<string, bool> Encodings => new()
    {
        { "utf-8", false },
        { "utf-8", true },
        { "utf-16", true },
        { "utf-16BE", true },
        { "utf-32", true },
        { "utf-32BE", true },
    };

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Text_is_the_same_in_every_encoding(string name, bool hasMark)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        byte[] bytes = [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(Sample)];

        Assert.Equal(Sample, TextFile.Decode(bytes));
        using StreamReader reader = new(TextFile.ToUtf8(new MemoryStream(bytes)));
        Assert.Equal(Sample, reader.ReadToEnd());
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void A_missing_byte_order_mark_is_named(string name)
    {
        byte[] bytes = Encoding.GetEncoding(name).GetBytes(Sample);

        Exception[] refusals =
        [
            Assert.Throws<TextFormatException>(() => TextFile.Decode(bytes)),
            Assert.Throws<HistoryFormatException>(() => HistoryReader.Read(new MemoryStream(bytes))),
        ];

        Assert.All(refusals, refusal => Assert.Contains("without a byte order mark", refusal.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(new byte[] { 0xEF, 0xBB, 0xBF, 0x61, 0xC3 })]
    [InlineData(new byte[] { 0xEF, 0xBB, 0xBF, 0x61, 0xE2, 0x82, 0x61 })]
    [InlineData(new byte[] { 0xFF, 0xFE, 0x61, 0, 0x62 })]
    [InlineData(new byte[] { 0xFE, 0xFF, 0, 0x61, 0xD8, 0 })]
    [InlineData(new byte[] { 0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0, 0x62, 0 })]
    public void A_byte_order_mark_does_not_excuse_a_broken_character(byte[] bytes) =>
        Assert.Equal(2, Assert.Throws<TextFormatException>(() => TextFile.Decode(bytes)).Column);

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    [InlineData("ab")]
    public void Short_text_is_decoded(string text) => Assert.Equal(text, TextFile.Decode(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void A_byte_of_another_encoding_is_reported_with_its_place()
    {
        TextFormatException refusal = Assert.Throws<TextFormatException>(() => TextFile.Decode(Encoding.Latin1.GetBytes("é".Length + "\nname: Zoë")));

        Assert.Equal((2, 9), (refusal.Line, refusal.Column));
        Assert.Equal("line 2, column 9: the byte EB is not UTF-8: save the file as UTF-8", refusal.Message);
    }

    [Fact]
    public void Half_a_surrogate_pair_is_rejected()
    {
        TextFormatException refusal = Assert.Throws<TextFormatException>(() => TextFile.Decode([0xFF, 0xFE, (byte)'a', 0, 0x00, 0xD8, (byte)'b', 0]));

        Assert.Equal((1, 2), (refusal.Line, refusal.Column));
        Assert.Contains("half a character", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_over_the_limit_is_not_read()
    {
        string path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, "12345");
            Assert.Equal("12345", TextFile.Read(path, maxBytes: 5));
            Assert.Null(TextFile.Read(path, maxBytes: 4));
        }
        finally
        {
            File.Delete(path);
        }
    }
}
