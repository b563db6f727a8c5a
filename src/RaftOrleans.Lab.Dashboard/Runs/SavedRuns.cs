using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Gives each run, and each scenario file of a user, a text for the address. A short one is the text itself, and opens anywhere; a long one
/// is kept here under a name while the host runs.
/// </summary>
public sealed class SavedRuns
{
    private const char KeptSign = '~';
    private const int Limit = 50;

    /// <summary>A page needs this many at once, so they go only if no browser has more.</summary>
    private const int Share = 4;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, (object Saved, Guid Browser)> _kept = new(StringComparer.Ordinal);

    /// <summary>Whether a text works on this host only.</summary>
    public static bool IsKept(string text) => text.StartsWith(KeptSign);

    /// <param name="browser">Whose share a long run counts against; by default the host's.</param>
    public string Save(RunRecording run, Guid browser = default)
    {
        // Thousands of commands do not fit, however well they are compressed.
        if (run.Commands.Count < RunText.MaxChars / 2 && RunText.Write(run) is { Length: <= RunText.MaxChars } text)
        {
            return text;
        }

        // A run of the search to which nothing was done has no events yet.
        string hash = run is { Events: 0, Search: { } search } ? search.EventHash : run.EventHash;
        return Keep($"{KeptSign}{hash}-{run.Events}", run, browser);
    }

    /// <exception cref="LabException">The text is invalid, or the run is not kept any more.</exception>
    public RunRecording Load(string text) => IsKept(text) ? Kept<RunRecording>(text, RunTexts.NotKept) : RunText.Read(text);

    /// <summary>The text for a scenario file's content. It is never the name of a built-in scenario.</summary>
    internal string SaveScenario(string source, Guid browser = default) => RunText.Pack(source) is { Length: <= RunText.MaxChars } text
        ? text
        : Keep(KeptSign + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)), 0, 16), source, browser);

    /// <summary>The content of a scenario file; null if the text is a name.</summary>
    /// <exception cref="LabException">The text is invalid, or the file is not kept any more.</exception>
    internal string? LoadScenario(string text) => IsKept(text) ? Kept<string>(text, RunTexts.ScenarioNotKept)
        : RunText.IsPacked(text) ? RunText.Read(text, static source => source)
        : null;

    private string Keep(string name, object saved, Guid browser)
    {
        lock (_lock)
        {
            if (_kept.TryAdd(name, (saved, browser)) && _kept.Count > Limit)
            {
                // The browser with the most runs makes room, so that it pushes out no other's.
                (Guid fullest, int count) = _kept.Values.CountBy(static kept => kept.Browser).MaxBy(static kept => kept.Value);
                _kept.Remove(_kept.First(kept => count <= Share || kept.Value.Browser == fullest).Key);
            }
        }

        return name;
    }

    private T Kept<T>(string name, string missing)
        where T : class
    {
        lock (_lock)
        {
            return _kept.GetValueOrDefault(name).Saved as T ?? throw new LabException(LabFailure.NotFound, missing);
        }
    }
}

/// <summary>A recording as a text that fits into an address.</summary>
internal static class RunText
{
    /// <summary>Some programs cut off longer addresses when they pass them on.</summary>
    public const int MaxChars = 6_000;

    /// <summary>Largest recording that is accepted from an address, in bytes.</summary>
    private const int MaxBytes = 20_000_000;

    /// <summary>Marks a text in Deflate format. The first stored format used Brotli, which browsers lack, without a mark.</summary>
    private const char Deflate = '.';

    public static string Write(RunRecording recording) => Pack(recording.ToJson());

    /// <exception cref="LabException">The text is not a recording.</exception>
    public static RunRecording Read(string text) => Read(text, RunRecording.Parse);

    internal static bool IsPacked(string text) => text is [Deflate, not ('.' or '/'), ..];

    internal static string Pack(string content)
    {
        using MemoryStream packed = new();
        using (DeflateStream deflate = new(packed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            deflate.Write(Encoding.UTF8.GetBytes(content));
        }

        return Deflate + Base64Url.EncodeToString(packed.GetBuffer().AsSpan(0, (int)packed.Length));
    }

    internal static T Read<T>(string text, Func<string, T> parse)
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

            return parse(Encoding.UTF8.GetString(json.GetBuffer(), 0, (int)json.Length));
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
