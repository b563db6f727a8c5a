namespace RaftOrleans.SideBySide;

/// <summary>Three silos on Orleans' ADO.NET providers.</summary>
internal sealed class PostgreSqlSilos(Workspace workspace, string name, int standbys) : Contender(workspace, name)
{
    /// <summary>Null before the start.</summary>
    public PostgreSqlServer? Server { get; private set; }

    /// <summary>Whether the silos also have journals, transactions and reminders.</summary>
    public bool HasAllProviders { get; init; }

    public override string Title => $"PostgreSQL {Server?.Version}{(standbys > 0 ? $" with {standbys} standbys" : "")}";

    protected override async Task StartAsync()
    {
        Server = await PostgreSqlServer.StartAsync(this, standbys);
        await PostgreSqlServer.RunScriptAsync(Server.Database, "reminders.sql");
        await StartSilosAsync(Role.PostgreSql, _ =>
            [$"--Database={Server.Database}", $"--Port={Workspace.Ports.Next()}", $"--{SiloTarget.AllProviders}={HasAllProviders}"]);
    }
}
