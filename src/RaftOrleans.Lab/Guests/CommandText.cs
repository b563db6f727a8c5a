using System.Text;

namespace RaftOrleans.Lab;

/// <summary>
/// Splits a command into words at spaces, except in single or double quotes. A backslash escapes only a space or a quote, so that
/// <c>C:\temp\new</c> stays as it is. A word that begins like a JSON object or array goes to its closing bracket with its quotes kept, so
/// that <c>set x {"a": 1}</c> needs no quotes.
/// </summary>
internal static class CommandText
{
    /// <summary>The words of a line.</summary>
    /// <exception cref="FormatException">A quote or bracket is not closed.</exception>
    public static IReadOnlyList<string> Split(string line) => Split(line, IsEscapedInCommand);

    /// <summary>The words before a comment. Within a line, only a lone <c>#</c> starts one, so <c>#fff</c> is a value.</summary>
    internal static IReadOnlyList<string> SplitScript(string line) =>
        line.StartsWith('#') ? [] : Split(line, IsEscapedInCommand, hasComments: true);

    /// <summary>Splits the command that starts a program. It keeps the backslashes of Windows paths.</summary>
    /// <remarks>
    /// On Windows a backslash escapes only a double quote. Elsewhere it escapes all but letters and digits. A line that is the path of a
    /// file is one word, even if it has spaces.
    /// </remarks>
    /// <exception cref="FormatException">A quote or bracket is not closed.</exception>
    public static IReadOnlyList<string> SplitProgram(string line) => File.Exists(line) ? [line] : SplitProgram(line, OperatingSystem.IsWindows());

    /// <summary>Joins words to a line for <see cref="SplitProgram(string)"/>.</summary>
    /// <remarks>It prefers single quotes, because bash, PowerShell and cmd all pass them on inside double quotes.</remarks>
    public static string JoinProgram(IEnumerable<string> words) => string.Join(' ', words.Select(static word =>
        word.Length > 0 && !word.Any(static c => char.IsWhiteSpace(c) || c is '\'' or '"' or '\\' or '{' or '[')
            ? word
            : $"'{word.Replace("'", "'\"'\"'", StringComparison.Ordinal)}'"));

    internal static IReadOnlyList<string> SplitProgram(string line, bool isWindows) =>
        Split(line, (next, isQuoted) => isWindows ? next == '"' : isQuoted ? next is '"' or '\\' : !char.IsLetterOrDigit(next));

    private static bool IsEscapedInCommand(char next, bool isQuoted) =>
        isQuoted ? next is '"' or '\\' : next is '\'' or '"' || char.IsWhiteSpace(next);

    /// <param name="isEscaped">Whether a backslash escapes the character after it, inside or outside double quotes.</param>
    private static List<string> Split(string line, Func<char, bool, bool> isEscaped, bool hasComments = false)
    {
        var words = new List<string>();
        int at = 0;
        while (true)
        {
            while (at < line.Length && char.IsWhiteSpace(line[at]))
            {
                at++;
            }

            if (at == line.Length || (hasComments && line.AsSpan(at) is ['#'] or ['#', ' ' or '\t', ..]))
            {
                return words;
            }

            words.Add(line[at] is '{' or '[' ? Bracketed(line, ref at) : Word(line, ref at, isEscaped));
        }
    }

    private static string Word(string line, ref int at, Func<char, bool, bool> isEscaped)
    {
        var word = new StringBuilder();
        while (at < line.Length && !char.IsWhiteSpace(line[at]))
        {
            char c = line[at++];
            switch (c)
            {
                case '\'' or '"':
                    Quoted(line, ref at, c, word, isEscaped);
                    break;
                case '\\' when at < line.Length && isEscaped(line[at], false):
                    word.Append(line[at++]);
                    break;
                default:
                    word.Append(c);
                    break;
            }
        }

        return word.ToString();
    }

    private static void Quoted(string line, ref int at, char quote, StringBuilder word, Func<char, bool, bool> isEscaped)
    {
        while (at < line.Length)
        {
            char c = line[at++];
            if (c == quote)
            {
                return;
            }

            // In double quotes a backslash protects only what would otherwise mean something.
            bool escapes = c == '\\' && quote == '"' && at < line.Length && isEscaped(line[at], true);
            word.Append(escapes ? line[at++] : c);
        }

        throw new FormatException($"a {(quote == '"' ? "double" : "single")} quote is not closed");
    }

    private static string Bracketed(string line, ref int at)
    {
        int start = at;
        int depth = 0;
        bool inText = false;
        for (; at < line.Length; at++)
        {
            char c = line[at];
            if (inText)
            {
                if (c == '\\')
                {
                    at++;
                }
                else if (c == '"')
                {
                    inText = false;
                }
            }
            else if (c == '"')
            {
                inText = true;
            }
            else if (c is '{' or '[')
            {
                depth++;
            }
            else if (c is '}' or ']' && --depth == 0)
            {
                at++;
                return line[start..at];
            }
        }

        throw new FormatException("a bracket of a JSON value is not closed; to mean the characters themselves, write them in single quotes");
    }
}
