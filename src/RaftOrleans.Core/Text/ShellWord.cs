namespace RaftOrleans.Core;

/// <summary>The words of printed commands.</summary>
internal static class ShellWord
{
    /// <summary>Quotes a word for a command that the user pastes into a shell.</summary>
    public static string Quoted(string word) => Quoted(word, OperatingSystem.IsWindows());

    /// <summary>
    /// Uses double quotes, which bash, PowerShell and cmd all read alike. A word with a character that one of them expands there gets the
    /// single quotes of the system's usual shell.
    /// </summary>
    internal static string Quoted(string word, bool isWindows)
    {
        if (word.Length > 0 && word.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.' or '/' or '=' or ':'))
        {
            return word;
        }

        bool isExpanded = word.AsSpan().ContainsAny("\"$`%!") || word.EndsWith('\\') || word.Contains(@"\\", StringComparison.Ordinal);
        return isExpanded ? $"'{word.Replace("'", isWindows ? "''" : @"'\''", StringComparison.Ordinal)}'" : $"\"{word}\"";
    }
}
