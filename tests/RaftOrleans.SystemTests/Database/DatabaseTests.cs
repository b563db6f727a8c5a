using System.Text.Json;
using RaftOrleans.Silo;

namespace RaftOrleans.SystemTests;

/// <summary>What a host finds in its database, and what it leaves alone.</summary>
[Tier(Tier.Long)]
public sealed class DatabaseTests
{
    /// <summary>As the scripts of Orleans make it, with one of their statements.</summary>
    private const string OtherApplication = """
        CREATE TABLE OrleansQuery (
            QueryKey varchar(64) NOT NULL,
            QueryText varchar(8000) NOT NULL,
            CONSTRAINT OrleansQuery_Key PRIMARY KEY (QueryKey));
        INSERT INTO OrleansQuery VALUES ('ReadFromStorageKey', 'SELECT PayloadBinary, Version FROM OrleansStorage');
        """;

    [PostgreSqlFact]
    public async Task Statements_of_another_Orleans_application_stay_and_a_schema_of_its_own_lets_the_host_start()
    {
        await using TestDatabase database = await TestDatabase.CreateAsync();
        await database.ExecuteAsync(OtherApplication);
        await using (TestProcess refused = Programs.StartFree(file: database.Settings()))
        {
            Assert.Equal(SiloExitCode.Failed, await refused.ExitAsync());
            Assert.Contains("cause: It holds the tables of another Orleans application", refused.Errors, StringComparison.Ordinal);
            Assert.Contains("Search Path=raft_orleans", refused.Errors, StringComparison.Ordinal);
        }

        await using (TestProcess silo = Programs.StartFree(file: database.Settings(";Search Path=raft_orleans")))
        {
            await silo.ReadyAsync();
        }

        Assert.Equal("SELECT PayloadBinary, Version FROM OrleansStorage", await database.AskAsync("SELECT QueryText FROM OrleansQuery"));
        Assert.Equal(0L, await database.AskAsync("SELECT count(*) FROM pg_tables WHERE schemaname = 'public' AND tablename LIKE 'raft%'"));
        Assert.NotEqual(0L, await database.AskAsync("SELECT count(*) FROM raft_orleans.raft_record"));
    }

    [PostgreSqlFact]
    public async Task What_an_earlier_version_has_stored_is_there()
    {
        await using TestDatabase database = await TestDatabase.CreateAsync();
        await database.RestoreAsync(Path.Combine(AppContext.BaseDirectory, "Database", "stored.sql.gz"));

        await using TestProcess silo = Programs.StartFree(file: database.Settings());
        await silo.ReadyAsync();

        JsonElement state = (await silo.Client.ReadAsync("/api/state_machine")).GetProperty("state_machine");
        Dictionary<string, string> expected = Enumerable.Range(0, 40).ToDictionary(key => $"p{key}", key => $"{key + (key < 31 ? 120 : 80)}");
        expected.Add("last", """{"n":25}""");
        Assert.Equal(expected, state.EnumerateObject().ToDictionary(key => key.Name, key => JsonSerializer.Serialize(key.Value)));
    }
}
