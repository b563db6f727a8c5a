namespace RaftOrleans.Core;

/// <summary>The grammar that all views share.</summary>
internal static class Prose
{
    /// <summary><c>n1, n2 and n3</c>.</summary>
    public static string List(IEnumerable<string> words)
    {
        string[] all = [.. words];
        return all.Length < 2 ? string.Concat(all) : $"{string.Join(", ", all[..^1])} and {all[^1]}";
    }

    /// <summary>Gives a clause a capital and a full stop. The name of a node, file or field keeps its spelling.</summary>
    public static string Sentence(string clause)
    {
        string text = BeginsWithName(clause) ? clause : char.ToUpperInvariant(clause[0]) + clause[1..];
        return text is "" or [.., '.' or '?' or '!' or ':'] ? text : text + ".";
    }

    public static string Sentences(params string?[] clauses) => string.Join(' ', clauses.OfType<string>().Select(Sentence));

    /// <summary>Turns a sentence, such as a message of .NET, into a part of another.</summary>
    public static string Clause(string sentence)
    {
        string text = sentence.TrimEnd('.');
        string lowered = text.Length == 0 ? text : char.ToLowerInvariant(text[0]) + text[1..];
        return BeginsWithName(lowered) ? text : lowered;
    }

    /// <summary>Whether a text lacks its subject, as <c>is missing</c> does.</summary>
    public static bool BeginsWithVerb(string text) => text.Split(' ', 2)[0]
        is "is" or "has" or "does" or "must" or "cannot" or "needs" or "takes" or "requires" or "holds" or "runs" or "names" or "exists"
        or "already";

    /// <summary>What a node is, to follow "is".</summary>
    public static string Of(Role role) => role switch
    {
        Role.Follower => "a follower",
        Role.PreCandidate => "a pre-candidate",
        Role.Candidate => "a candidate",
        _ => "the leader",
    };

    // A subject without an article is a name.
    private static bool BeginsWithName(string clause) => clause.Split(' ', 2) switch
    {
        ["there" or "it" or "this" or "that" or "nothing" or "time", ..] => false,
        ["" or "raft", ..] => true,
        [_, var rest] when BeginsWithVerb(rest) => true,
        var words => !words[0].TrimEnd(',', ';').All(char.IsAsciiLetterLower),
    };
}
