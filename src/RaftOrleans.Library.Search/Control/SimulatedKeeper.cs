namespace RaftOrleans.Library.Search;

/// <summary>Gives one activation of the library's <see cref="KeeperLoop"/> a simulated store, network and clock.</summary>
internal sealed class SimulatedKeeper(KeptCluster cluster, SimulatedGrain<Roster, KeeperLoop>.Activation activation) : IKeeperProcess
{
    public TimeProvider Time => activation.Host.Process.Time;

    public bool HasHomes => true;

    public static SimulatedGrain<Roster, KeeperLoop> Of(KeptCluster cluster) => new(
        cluster,
        "the keeper",
        new Roster(),
        (activation, stored) =>
        {
            KeeperLoop keeper = new(stored, cluster.Options, new SimulatedKeeper(cluster, activation));
            activation.Host.Process.After(TimeSpan.Zero, () => cluster.Run.Spawn(keeper.RunAsync));
            return Task.FromResult(keeper);
        },
        static keeper => keeper.End());

    public Task<ClusterView> SurveyAsync() => cluster.SurveyAsync(activation.Host);

    public Task StoreAsync(Roster roster) => activation.StoreAsync(roster);

    public Task VerifyRecordAsync() => activation.VerifyAsync();

    /// <summary>Simulated controls read the stored marks.</summary>
    public Task AnnounceMarksAsync() => Task.CompletedTask;

    public Task<bool> WakeAsync(string group) => cluster.Group(group).Control.CallAsync(activation.Host, SimulatedCalls.NodeTimeout, static control => control.WakeAsync());

    public Task<RepairResult> RepairAsync(NodeRepair repair) =>
        cluster.Group(repair.Group).Control.CallAsync(activation.Host, 2 * GroupControl.AnswerWithin, control => control.RepairAsync(repair));

    public Task RepairSeatAsync(NodeRepair repair) => cluster.Founders!.RepairSeatAsync(activation.Host, repair);

    public void SurveyFailed(Exception failure) => cluster.Log(failure is LabException ? Urgency.Warning : Urgency.Error, $"a survey has failed: {failure.Message}");

    public void Log(Urgency urgency, string message) => cluster.Log(urgency, message);
}
