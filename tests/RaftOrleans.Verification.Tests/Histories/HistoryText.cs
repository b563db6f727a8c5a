using System.Text;

namespace RaftOrleans.Verification.Tests;

internal static class HistoryText
{
    /// <exception cref="HistoryFormatException">The text is malformed; the message names the first place.</exception>
    public static OperationHistory Parse(string text)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(text), writable: false);
        return HistoryReader.Read(stream);
    }
}
