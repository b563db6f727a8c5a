namespace RaftOrleans.Lab;

/// <summary>A rule of Raft, in this project's words.</summary>
/// <param name="Source">Its box in figure 2 and its section of the paper, or where else it comes from.</param>
internal sealed record PaperRule(string Source, string Text)
{
    public static readonly PaperRule Persist = new("Figure 2, State", "Votes and acknowledgements leave a node only after its term, vote and log are on disk.");
    public static readonly PaperRule Volatile = new("Figure 2, State", "Only currentTerm, votedFor and log[] survive a crash.");
    public static readonly PaperRule HigherTerm = InFigure("All Servers", "5.1", "A node that sees a higher term adopts it, as a follower.");
    public static readonly PaperRule Apply = InFigure("All Servers", "5.3", "A node applies entries until lastApplied reaches commitIndex.");

    public static readonly PaperRule StayFollower = InFigure("Followers", "5.2", "A request of the current leader restarts the election timer.");
    public static readonly PaperRule TimeOut = InFigure("Followers", "5.2", "A follower whose election timer expires becomes a candidate.");
    public static readonly PaperRule Stand = InFigure("Candidates", "5.2", "An election begins with the next term, the candidate's own vote, and requests for the other votes.");
    public static readonly PaperRule StandAgain = InFigure("Candidates", "5.2", "A candidate that has not won in time tries again.");
    public static readonly PaperRule CountVote = InFigure("Candidates", "5.2", "A candidate needs the votes of a majority, and keeps waiting until it has them.");
    public static readonly PaperRule Win = InFigure("Candidates", "5.2", "The votes of a majority make a candidate the leader.");
    public static readonly PaperRule Concede = InFigure("Candidates", "5.2", "A candidate that hears from the leader of its term follows it.");

    public static readonly PaperRule OldCandidate = InFigure("RequestVote 1", "5.1", "A candidate of an earlier term gets no vote.");
    public static readonly PaperRule Vote = InFigure("RequestVote 2", "5.2", "A node votes for the first candidate of a term whose log is not behind its own.");
    public static readonly PaperRule OneVote = InFigure("RequestVote 2", "5.2", "A node has only one vote in each term.");
    public static readonly PaperRule LogBehind = InFigure("RequestVote 2", "5.4.1", "A candidate whose log is behind the voter's gets no vote.");

    public static readonly PaperRule OldLeader = InFigure("AppendEntries 1", "5.1", "A node rejects a leader of an earlier term.");
    public static readonly PaperRule Mismatch = InFigure("AppendEntries 2", "5.3", "A follower rejects the request unless its entry at prevLogIndex has prevLogTerm.");
    public static readonly PaperRule Truncate = InFigure("AppendEntries 3", "5.3", "A follower cuts its log at the first entry whose term differs from the leader's entry.");
    public static readonly PaperRule Append = InFigure("AppendEntries 4", "5.3", "A follower adds the entries that it lacks.");
    public static readonly PaperRule FollowCommit = InFigure("AppendEntries 5", "5.3", "A follower raises commitIndex to leaderCommit, as far as the request confirms its log.");

    public static readonly PaperRule Heartbeat = InFigure("Leaders", "5.2", "A leader sends heartbeats, so that no election timer expires.");
    public static readonly PaperRule Accept = InFigure("Leaders", "5.3", "A leader adds a client's command to its log, and answers once it is applied.");
    public static readonly PaperRule Replicate = InFigure("Leaders", "5.3", "A leader sends each follower its entries, starting at nextIndex.");
    public static readonly PaperRule Match = InFigure("Leaders", "5.3", "A successful reply tells the leader how far the follower's log matches.");
    public static readonly PaperRule BackUp = InFigure("Leaders", "5.3", "After a rejection, the leader lowers nextIndex and tries again.");
    public static readonly PaperRule Commit = InFigure("Leaders", "5.3", "An entry of the leader's term that a majority stores is committed, with all before it.");
    public static readonly PaperRule OldEntry = InFigure("Leaders", "5.4.2", "A majority alone does not commit an entry of an earlier term.");

    public static readonly PaperRule Snapshot = new("Figure 13, section 7", "A follower that needs compacted entries gets the leader's snapshot.");
    public static readonly PaperRule NoOp = new("Section 8", "A new leader appends a no-op, which lets it commit the entries of earlier terms.");
    public static readonly PaperRule PreVote = new("Extension, dissertation 9.6", "With PreVote, a node asks whether it could win before it raises its term.");
    public static readonly PaperRule Pipeline = new("Extension, dissertation 10.2", "This leader raises nextIndex when it sends; in figure 2 it waits for the reply.");

    private static PaperRule InFigure(string box, string section, string text) => new($"Figure 2, {box}, section {section}", text);
}
