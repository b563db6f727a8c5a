namespace RaftOrleans.SideBySide;

/// <summary>Three bare processes that send and sync. The caller is in the leader.</summary>
internal sealed class FloorProcesses(Workspace workspace) : Contender(workspace, Catalog.Floor)
{
    public override string Title => "floor";

    protected override async Task StartAsync()
    {
        string[] ports = Array.ConvertAll(NextPorts(Three - 1), static port => $"{port}");
        foreach ((int number, string port) in ports.Index())
        {
            await StartWorker($"follower{number}", Role.FloorFollower, [port]).AskAsync<long>(Question.CompiledMethods);
        }

        Places.Add(new Place(StartWorker("leader", Role.FloorLeader, ports), 0));
        await CountCompiledMethodsAsync();
    }
}
