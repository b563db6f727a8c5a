namespace RaftOrleans.Lab;

/// <summary>Collects the errors of a scenario file, to report them all at once.</summary>
internal sealed class ScenarioProblems(string file)
{
    private readonly List<ScenarioError> _errors = [];

    public IReadOnlyList<ScenarioError> Errors => [.. _errors.Distinct().OrderBy(error => error.Line).ThenBy(error => error.Column)];

    public bool IsEmpty => _errors.Count == 0;

    /// <param name="line">Its line, from 1.</param>
    /// <param name="column">Its column, from 1.</param>
    /// <param name="key">The path of keys that leads to it, or empty for the file.</param>
    public void Add(int line, int column, string key, string message) => _errors.Add(new ScenarioError(file, line, column, key, message));

    /// <remarks>A mapping lacks its invalid keys, so a complaint about the whole of it would only repeat their errors.</remarks>
    public void Add(YamlItem item, string key, string message)
    {
        if (item is not YamlMap { HasErrors: true })
        {
            Add(item.Line, item.Column, key, message);
        }
    }
}

/// <param name="Key">The path of keys that leads there, such as <c>steps[3].crash</c>; empty for the file as a whole.</param>
internal sealed record ScenarioError(string File, int Line, int Column, string Key, string Message)
{
    /// <summary>The error in one line, in the form that editors turn into a link.</summary>
    public override string ToString() => $"{File}:{Line}:{Column}: {Statement}";

    /// <summary>The key is the subject of a message that has none.</summary>
    internal string Statement => Key.Length == 0 ? Message : $"{Key}{(Prose.BeginsWithVerb(Message) ? "" : ":")} {Message}";
}

/// <summary>A file is not a scenario. Says everything that is wrong with it, not only the first.</summary>
internal sealed class ScenarioFormatException : Exception
{
    public ScenarioFormatException(IReadOnlyList<ScenarioError> errors)
        : base(string.Join(Environment.NewLine, errors)) => Errors = errors;

    public IReadOnlyList<ScenarioError> Errors { get; }
}
