using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Web.Dashboard;

/// <summary>
/// Gives each run a text for the address. A short run is the text itself, and opens anywhere; a long run is kept here under a name while
/// the host runs.
/// </summary>
public sealed class SavedRuns
{
    private const char KeptSign = '~';
    private const int Limit = 50;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, RunRecording> _kept = new(StringComparer.Ordinal);

    /// <summary>Whether a text works on this host only.</summary>
    public static bool IsKept(string text) => text.StartsWith(KeptSign);

    public string Save(RunRecording run)
    {
        // Thousands of commands do not fit, however well they are compressed.
        if (run.Commands.Count < RunText.MaxChars / 2 && RunText.Write(run) is { Length: <= RunText.MaxChars } text)
        {
            return text;
        }

        // A run of the search to which nothing was done has no events yet.
        string name = $"{KeptSign}{(run is { Events: 0, Search: { } search } ? search.EventHash : run.EventHash)}-{run.Events}";
        lock (_lock)
        {
            if (_kept.TryAdd(name, run) && _kept.Count > Limit)
            {
                _kept.RemoveAt(0);
            }
        }

        return name;
    }

    /// <exception cref="LabException">The text is invalid, or the run is not kept any more.</exception>
    public RunRecording Load(string text)
    {
        if (!IsKept(text))
        {
            return RunText.Read(text);
        }

        lock (_lock)
        {
            return _kept.GetValueOrDefault(text) ?? throw new LabException(LabFailure.NotFound, RunTexts.NotKept);
        }
    }
}

/// <summary>A recording as a text that fits into an address.</summary>
public static class RunText
{
    /// <summary>Some programs cut off longer addresses when they pass them on.</summary>
    public const int MaxChars = 6_000;

    /// <summary>Largest recording that is accepted from an address, in bytes.</summary>
    private const int MaxBytes = 20_000_000;

    /// <summary>Marks a text in Deflate format. The first stored format used Brotli, which browsers lack, without a mark.</summary>
    private const char Deflate = '.';

    public static string Write(RunRecording recording)
    {
        using MemoryStream packed = new();
        using (DeflateStream deflate = new(packed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            deflate.Write(Encoding.UTF8.GetBytes(recording.ToJson()));
        }

        return Deflate + Base64Url.EncodeToString(packed.GetBuffer().AsSpan(0, (int)packed.Length));
    }

    /// <exception cref="LabException">The text is not a recording.</exception>
    public static RunRecording Read(string text)
    {
        try
        {
            using Stream packed = Unpack(text);
            using MemoryStream json = new();
            byte[] piece = new byte[64 * 1024];
            for (int length; (length = packed.Read(piece)) > 0;)
            {
                json.Write(piece, 0, length);
                if (json.Length > MaxBytes)
                {
                    throw new InvalidDataException("too long");
                }
            }

            return RunRecording.Parse(Encoding.UTF8.GetString(json.GetBuffer(), 0, (int)json.Length));
        }
        catch (Exception exception) when (exception is FormatException or InvalidDataException or InvalidOperationException or LabException { InnerException: JsonException })
        {
            throw new LabException(LabFailure.Invalid, RunTexts.NoRun, exception);
        }
    }

    private static Stream Unpack(string text)
    {
        if (text.StartsWith(Deflate))
        {
            return new DeflateStream(new MemoryStream(Base64Url.DecodeFromChars(text.AsSpan(1))), CompressionMode.Decompress);
        }

        return OperatingSystem.IsBrowser()
            ? throw new InvalidDataException("packed by a method that browsers lack")
            : new BrotliStream(new MemoryStream(Base64Url.DecodeFromChars(text)), CompressionMode.Decompress);
    }
}
