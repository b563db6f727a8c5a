namespace RaftOrleans.SideBySide;

/// <summary>Three members of etcd, and one client process whose callers are spread over them.</summary>
internal sealed class EtcdMembers(Workspace workspace, ElectionTimes? election) : Contender(workspace, Catalog.Etcd)
{
    private string _version = "";

    public override string Title => $"etcd {_version}";

    protected override async Task StartAsync()
    {
        string server = Workspace.Find("etcd", package: "etcd-server");
        _version = await GetVersionAsync(server);
        string[] forClients = NextUrls();
        string[] forPeers = NextUrls();
        string[] times = election is null ? [] : [$"--election-timeout={election.Min}", $"--heartbeat-interval={election.Heartbeat}"];
        for (int member = 0; member < Three; member++)
        {
            StartServer($"member{member}",
            [
                .. MemberNetwork.Inside(member),
                server,
                $"--name=member{member}",
                $"--initial-cluster={string.Join(',', forPeers.Select(static (url, peer) => $"member{peer}={url}"))}",
                $"--initial-advertise-peer-urls={forPeers[member]}",
                $"--listen-peer-urls={forPeers[member]}",
                $"--advertise-client-urls={forClients[member]}",
                $"--listen-client-urls={forClients[member]}",
                .. times,
            ]);
        }

        Worker client = StartWorker("client", Role.EtcdClient, forClients);
        Places.AddRange(Enumerable.Range(0, Three).Select(member => new Place(client, member)));
        await UntilLedAsync();
    }

    private string[] NextUrls() =>
        [.. NextPorts(Three).Select(static (port, member) => $"http://{MemberNetwork.AddressOf(member)}:{port}")];
}
