namespace RaftOrleans.Lab;

/// <summary>Stands between a course test and the user's nodes, so that a failure can tell more about their answers.</summary>
internal sealed class CourseGuests(Func<NodeId, IGuestNode> create)
{
    private bool _hasSeenLog;
    private bool _hasSeenCommit;

    /// <summary>The fields that the tests need, and that no answer has had so far, in quotes.</summary>
    public IReadOnlyList<string> UnreportedFields => (_hasSeenLog, _hasSeenCommit) switch
    {
        (false, false) => ["'log'", "'commit'"],
        (false, true) => ["'log'"],
        (true, false) => ["'commit'"],
        _ => [],
    };

    public IGuestNode Create(NodeId id) => new Watched(this, create(id));

    private sealed class Watched(CourseGuests guests, IGuestNode node) : IGuestNode
    {
        public GuestOutput Handle(GuestInput input)
        {
            try
            {
                GuestOutput output = node.Handle(input);
                guests._hasSeenLog |= output.Log is not null;
                guests._hasSeenCommit |= output.Commit is not null;
                return output;
            }
            catch (GuestFailedException failure) when (failure.WithoutStandardError is { } message)
            {
                // The result of the test carries the standard error, line by line.
                throw new GuestFailedException(message, failure);
            }
        }
    }
}
