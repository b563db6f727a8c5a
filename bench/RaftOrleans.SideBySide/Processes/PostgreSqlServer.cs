using Npgsql;

namespace RaftOrleans.SideBySide;

/// <summary>A server with the tables of Orleans' providers. With standbys, a commit waits for two of the three copies.</summary>
/// <remarks><see cref="Database"/> is the connection string for a silo.</remarks>
internal sealed record PostgreSqlServer(string Version, string Database)
{
    private const string Package = "postgresql";
    private const string DebianVersions = "/usr/lib/postgresql";
    private const string User = "bench";

    /// <summary>Three pools must fit the server's 100 connections. The other settings spare it a plan and a reset for each write.</summary>
    private const string Pooling = "Maximum Pool Size=20;Max Auto Prepare=20;No Reset On Close=true";

    public static async Task<PostgreSqlServer> StartAsync(ProcessSet processes, int standbys)
    {
        string server = Workspace.Find("postgres", Package, FindDebianPrograms());
        string programs = Path.GetDirectoryName(File.ResolveLinkTarget(server, returnFinalTarget: true)?.FullName ?? server)!;
        string version = await processes.GetVersionAsync(server);

        // The server refuses to run as root. Its package has a user for it.
        string[] asOwner = [];
        if (Environment.IsPrivilegedProcess)
        {
            asOwner = [Workspace.Find("setpriv", "util-linux"), "--reuid=postgres", "--regid=postgres", "--clear-groups"];
            await processes.RunAsync("chown", ["chown", "postgres", processes.Home]);
        }

        int[] ports = processes.NextPorts(1 + standbys);
        string database = $"Host=127.0.0.1;Port={ports[0]};Username={User};Database=postgres";
        string[] layout = ["--pgdata=data0", $"--username={User}", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"];
        await processes.RunAsync("initdb", [.. asOwner, $"{programs}/initdb", .. layout]);
        Serve(0, standbys > 0 ? ["--synchronous_standby_names=ANY 1 (*)"] : []);
        await processes.UntilAsync("server", async () => await QueryAsync(database, "SELECT true") is true);
        for (int copy = 1; copy <= standbys; copy++)
        {
            string[] source = ["-h", "127.0.0.1", "-p", $"{ports[0]}", "-U", User, "--write-recovery-conf", "--checkpoint=fast", "--no-sync"];
            await processes.RunAsync("basebackup", [.. asOwner, $"{programs}/pg_basebackup", .. source, "-D", $"data{copy}"]);
            Serve(copy, []);
        }

        await processes.UntilAsync("standbys", async () =>
            await QueryAsync(database, $"SELECT count(*) = {standbys} FROM pg_stat_replication WHERE sync_state = 'quorum'") is true);
        await RunScriptAsync(database, "orleans-postgresql.sql");
        return new PostgreSqlServer(version, $"{database};{Pooling}");

        // SIGKILL would leave the server's shared memory behind. Its own session keeps it from a kill of our process group.
        void Serve(int copy, string[] settings) => processes.StartServer(
            $"server{copy}",
            [Workspace.Find("setsid", "util-linux"), .. asOwner, server, "-D", $"data{copy}",
                "-h", "127.0.0.1", "-p", $"{ports[copy]}", "-k", "", .. settings],
            Signal.Quit);
    }

    /// <summary>Runs a script that is embedded in this program.</summary>
    public static async Task RunScriptAsync(string database, string resource)
    {
        using StreamReader script = new(typeof(PostgreSqlServer).Assembly.GetManifestResourceStream(resource)!);
        await QueryAsync(database, await script.ReadToEndAsync());
    }

    /// <summary>Stores the state of one grain again for each key up to the last, and lets the server finish its work on them.</summary>
    public async Task RepeatStateAsync(long key, long lastKey)
    {
        string patient = $"{Database};Command Timeout=0";
        await QueryAsync(patient, $"""
            INSERT INTO raft_record (service_id, record_name, key_text, key_high, key_low, version, payload)
            SELECT service_id, record_name, key_text, key_high, next, version, payload
            FROM raft_record, generate_series({key + 1}, {lastKey}) next WHERE key_low = {key}
            ON CONFLICT DO NOTHING
            """);
        await QueryAsync(patient, "VACUUM ANALYZE raft_record");
        await QueryAsync(patient, "CHECKPOINT");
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
