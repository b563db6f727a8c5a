using Npgsql;

namespace RaftOrleans.SideBySide;

/// <summary>Three silos on Orleans' ADO.NET providers. With standbys, a commit waits for two of the three copies.</summary>
internal sealed class PostgreSqlSilos(Workspace workspace, string name, int standbys) : Contender(workspace, name)
{
    private const string Package = "postgresql";
    private const string DebianVersions = "/usr/lib/postgresql";
    private const string User = "bench";

    /// <summary>Three pools must fit the server's 100 connections. The other settings spare it a plan and a reset for each write.</summary>
    private const string Pooling = "Maximum Pool Size=20;Max Auto Prepare=20;No Reset On Close=true";

    private string _version = "";

    public override string Title => $"PostgreSQL {_version}{(standbys > 0 ? $" with {standbys} standbys" : "")}";

    protected override async Task StartAsync()
    {
        string server = Workspace.Find("postgres", Package, FindDebianPrograms());
        string programs = Path.GetDirectoryName(File.ResolveLinkTarget(server, returnFinalTarget: true)?.FullName ?? server)!;
        _version = await GetVersionAsync(server);

        // The server refuses to run as root. Its package has a user for it.
        string[] asOwner = [];
        if (Environment.IsPrivilegedProcess)
        {
            asOwner = [Workspace.Find("setpriv", "util-linux"), "--reuid=postgres", "--regid=postgres", "--clear-groups"];
            await RunAsync("chown", ["chown", "postgres", Home]);
        }

        int[] ports = NextPorts(1 + standbys);
        string database = $"Host=127.0.0.1;Port={ports[0]};Username={User};Database=postgres";
        string[] layout = ["--pgdata=data0", $"--username={User}", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"];
        await RunAsync("initdb", [.. asOwner, $"{programs}/initdb", .. layout]);
        Serve(0, standbys > 0 ? ["--synchronous_standby_names=ANY 1 (*)"] : []);
        await UntilAsync("server", async () => await QueryAsync(database, "SELECT true") is true);
        for (int copy = 1; copy <= standbys; copy++)
        {
            string[] source = ["-h", "127.0.0.1", "-p", $"{ports[0]}", "-U", User, "--write-recovery-conf", "--checkpoint=fast", "--no-sync"];
            await RunAsync("basebackup", [.. asOwner, $"{programs}/pg_basebackup", .. source, "-D", $"data{copy}"]);
            Serve(copy, []);
        }

        await UntilAsync("standbys", async () =>
            await QueryAsync(database, $"SELECT count(*) = {standbys} FROM pg_stat_replication WHERE sync_state = 'quorum'") is true);
        using StreamReader schema = new(typeof(PostgreSqlSilos).Assembly.GetManifestResourceStream("orleans-postgresql.sql")!);
        await QueryAsync(database, await schema.ReadToEndAsync());
        await StartSilosAsync(Role.PostgreSql, _ => [$"--Database={database};{Pooling}", $"--Port={Workspace.Ports.Next()}"]);

        // SIGKILL would leave the server's shared memory behind. Its own session keeps it from a kill of our process group.
        void Serve(int copy, string[] settings) => StartServer(
            $"server{copy}",
            [Workspace.Find("setsid", "util-linux"), .. asOwner, server, "-D", $"data{copy}",
                "-h", "127.0.0.1", "-p", $"{ports[copy]}", "-k", "", .. settings],
            Signal.Quit);
    }

    /// <summary>Debian keeps the server off the PATH, in a directory for each version.</summary>
    private static IEnumerable<string> FindDebianPrograms() => !Directory.Exists(DebianVersions) ? [] :
        Directory.GetDirectories(DebianVersions)
            .OrderByDescending(static path => double.TryParse(Path.GetFileName(path), out double version) ? version : 0)
            .Select(static path => Path.Combine(path, "bin"));

    private static async Task<object?> QueryAsync(string database, string sql)
    {
        await using NpgsqlConnection connection = new($"{database};Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlCommand command = new(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}
