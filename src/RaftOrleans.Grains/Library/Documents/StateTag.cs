using System.Globalization;

namespace RaftOrleans.Grains;

/// <summary>The ETag of a state: the version of its document, and what the read has seen of a state in the default format.</summary>
/// <param name="Version">0 for no document.</param>
internal readonly record struct StateTag(long Version, StateView? View = null)
{
    /// <summary>No document ever has this version.</summary>
    private const long ForeignVersion = long.MaxValue;

    private const char Complete = '-';
    private const char Partial = '~';

    public string? Text => (Version, View) switch
    {
        (0, _) => null,
        (_, { } view) => string.Create(CultureInfo.InvariantCulture, $"{Version}{(view.IsPartial ? Partial : Complete)}{view.Classes:x}"),
        _ => Version.ToString(CultureInfo.InvariantCulture),
    };

    public static StateTag Parse(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return default;
        }

        int end = text.AsSpan().IndexOfAny(Complete, Partial);
        ulong classes = 0;
        bool isOwn = long.TryParse(end < 0 ? text : text.AsSpan(0, end), NumberStyles.None, CultureInfo.InvariantCulture, out long version)
            && (end < 0 || ulong.TryParse(text.AsSpan(end + 1), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out classes));
        return isOwn && version > 0 ? new(version, end < 0 ? null : new StateView(classes, text[end] == Partial)) : new(ForeignVersion);
    }
}
