namespace RaftOrleans.Verification;

/// <summary>Applies the <see cref="GroupInvariants"/> to nodes in other processes, from the notes of their witnesses.</summary>
/// <remarks>It must get the note of a message's sender before that of its receiver.</remarks>
internal sealed class RemoteJudge : IDurableLogs
{
    private readonly Dictionary<NodeId, RaftLog> _logs = [];
    private readonly Dictionary<NodeId, LogShape> _disks = [];
    private readonly GroupInvariants _invariants;
    private readonly NoteAudit? _audit;
    private TimeSpan _now;

    /// <param name="founders">The first members of a group that begins with empty logs and has no planted bug; otherwise null.</param>
    public RemoteJudge(Membership? founders = null)
    {
        _invariants = new GroupInvariants(this);
        if (founders is not null)
        {
            _audit = new NoteAudit(founders, (rule, fact, conflict) =>
                _invariants.Add(new Violation(SafetyProperty.Conformance, _now, fact, $"{conflict} (rule '{rule}')")));
        }
    }

    public IReadOnlyList<Violation> Violations => _invariants.Violations;

    public bool Holds(NodeId node, LogPosition position) => _disks.GetValueOrDefault(node)?.Holds(position) == true;

    public void Check(NodeNote note, TimeSpan now)
    {
        if (note.Disk is { } disk)
        {
            _disks[note.Node] = disk;
        }

        switch (note)
        {
            case { Error: { } error }:
                _invariants.Failed(note.Node, note.Input!, error, now);
                break;
            case { Output: { } output, Change: { } change }:
                _invariants.Stepped(ViewOf(note), output, [change.Entries], note.Applied, now);
                Array.ForEach(note.Promises, promise => _invariants.CheckPromise(note.Node, promise));
                break;
            case { Change: { } loaded }:
                if (_logs.TryAdd(note.Node, new RaftLog()))
                {
                    _invariants.Loaded(note.Node, new PersistentState(default, null, loaded.Base, loaded.Entries), now);
                }

                _invariants.Started(ViewOf(note), now);
                break;
        }

        // After a violation, a broken rule would only be a consequence.
        if (note.View is { } view && Violations.Count == 0)
        {
            _now = now;
            _audit?.Check(view with { Log = _logs[note.Node] }, note.Output is null ? null : note.Promises);
        }
    }

    private NodeView ViewOf(NodeNote note)
    {
        note.Change!.ApplyTo(_logs[note.Node]);
        return note.View!.Value with { Log = _logs[note.Node] };
    }
}
