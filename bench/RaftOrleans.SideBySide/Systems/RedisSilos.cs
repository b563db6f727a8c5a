using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.SideBySide;

/// <summary>Three silos on Orleans' Redis providers, and one server that syncs its log before it answers.</summary>
internal sealed class RedisSilos(Workspace workspace) : Contender(workspace, Catalog.Redis)
{
    private string _version = "";

    public override string Title => $"Redis {_version}";

    protected override async Task StartAsync()
    {
        string server = Workspace.Find("redis-server", package: "redis-server");
        _version = await GetVersionAsync(server);
        int port = Workspace.Ports.Next();

        // The log makes the periodic dumps unnecessary.
        string[] durability = ["--appendonly", "yes", "--appendfsync", "always", "--save", ""];
        StartServer("server", [server, "--bind", "127.0.0.1", "--port", $"{port}", .. durability]);
        await UntilAsync("server", async () =>
        {
            using TcpClient client = new();
            await client.ConnectAsync(IPAddress.Loopback, port);
            return true;
        });
        await StartSilosAsync(Role.Redis, _ => [$"--Database=127.0.0.1:{port}", $"--Port={Workspace.Ports.Next()}"]);
    }
}
