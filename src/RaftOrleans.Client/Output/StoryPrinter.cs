namespace RaftOrleans.Client;

/// <summary>Prints events as the dashboard tells them: in order of time, without routine, and an election as one line.</summary>
/// <param name="maxLines">The maximum number of lines; null for no limit.</param>
/// <param name="foldsElections">False for a line per step.</param>
internal sealed class StoryPrinter(Terminal terminal, int? maxLines, bool foldsElections = true)
{
    private readonly GroupStory _story = new(int.MaxValue);
    private int _lines;

    public bool IsFull => _lines == maxLines;

    public void Add(LabEvent next)
    {
        if (LabEvents.IsBegunAgain(next))
        {
            // The times of a restarted host do not continue the earlier ones.
            Flush();
            _story.Clear();
        }

        _story.Add(next);
        if (next is { Kind: LabEventKind.Lost } or { Name: LabEvents.TakenBack })
        {
            // The story leaves these out, but a reader must know that it has a gap.
            _story.Add(next with { Kind = LabEventKind.Group, Name = "Gap" });
        }
    }

    /// <summary>Prints the events since the last call. Nodes report at different moments, so only those of one call are sorted.</summary>
    public void Flush()
    {
        IReadOnlyList<LabEvent> past = _story.TakePast();
        foreach (LabEvent line in (foldsElections ? StoryPart.Of(past).Select(static part => part.Headline) : past).TakeWhile(_ => !IsFull))
        {
            string sentence = Terminal.Clean(Narrator.Story(line, Membership.None));
            terminal.Wrapped(sentence, $"{EventTimeColumn.InWords(line.Time.TotalMilliseconds),12}  ");
            _lines++;
        }
    }
}
