namespace RaftOrleans.SideBySide;

/// <summary>Three silos on Orleans' ADO.NET providers.</summary>
internal sealed class PostgreSqlSilos(Workspace workspace, string name, int standbys) : Contender(workspace, name)
{
    private PostgreSqlServer? _server;

    public override string Title => $"PostgreSQL {_server?.Version}{(standbys > 0 ? $" with {standbys} standbys" : "")}";

    protected override async Task StartAsync()
    {
        _server = await PostgreSqlServer.StartAsync(this, standbys);
        await StartSilosAsync(Role.PostgreSql, _ => [$"--Database={_server.Database}", $"--Port={Workspace.Ports.Next()}"]);
    }
}
