namespace RaftOrleans.Library.Search;

/// <summary>Gives the library's <see cref="MajorityHandover"/> a simulated network and clock, and keeps its warnings.</summary>
internal sealed class SimulatedHandover(KeptCluster cluster, KeptSilo silo, List<string> warnings) : IHandoverProcess
{
    private readonly SimulatedSiloProcess _process = silo.NewPart();

    public TimeProvider Time => _process.Process.Time;

    public IReadOnlyList<string> OwnGroups =>
        [.. cluster.Groups.Where(group => group.ReportsOf(silo).Any()).Select(static group => group.Name)];

    public Task<ClusterView> SurveyAsync() => cluster.SurveyAsync(_process);

    public Task<RepairResult> RepairAsync(NodeRepair move) =>
        cluster.Group(move.Group).Control.CallAsync(_process, 2 * GroupControl.AnswerWithin, control => control.RepairAsync(move));

    public void Log(Urgency urgency, string message)
    {
        cluster.Log(urgency, $"{silo}: {message}");
        if (urgency == Urgency.Warning)
        {
            warnings.Add(message);
        }
    }
}
