namespace RaftOrleans.Library;

/// <summary>The moves of one stop that have failed or stalled, by group and target.</summary>
internal sealed class MoveFailures
{
    private readonly Dictionary<(string Group, string Silo), int> _abandoned = [], _stalled = [];

    public int Abandoned(string group, string silo) => _abandoned.GetValueOrDefault((group, silo));

    public int All(string group, string silo) => Abandoned(group, silo) + _stalled.GetValueOrDefault((group, silo));

    public void NoteAbandoned(NodeRepair move) => Count(_abandoned, move);

    public void NoteStalled(NodeRepair move) => Count(_stalled, move);

    private static void Count(Dictionary<(string, string), int> counts, NodeRepair move) =>
        counts[(move.Group, move.To)] = counts.GetValueOrDefault((move.Group, move.To)) + 1;
}
