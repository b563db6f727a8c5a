namespace RaftOrleans.Verification;

/// <summary>Shortens text for messages and pictures.</summary>
internal static class Excerpt
{
    /// <summary>Returns the text, or its beginning and an ellipsis if it is longer than <paramref name="maxLength"/>.</summary>
    /// <remarks>It never cuts between the halves of a surrogate pair, because JSON and XML cannot hold one half.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The length is less than 1.</exception>
    public static string Of(string text, int maxLength, string ellipsis = "...")
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxLength, 1);
        return text.Length <= maxLength
            ? text
            : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[maxLength - 1]) ? maxLength - 1 : maxLength), ellipsis);
    }
}
