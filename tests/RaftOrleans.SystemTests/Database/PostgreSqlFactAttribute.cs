namespace RaftOrleans.SystemTests;

/// <summary>A test that needs signals and a PostgreSQL database to which it may write.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PostgreSqlFactAttribute : FactAttribute
{
    private const string Variable = "RAFT_TEST_POSTGRESQL";

    public PostgreSqlFactAttribute() => Skip = (OperatingSystem.IsWindows() ? "Windows has no signals" : null)
        ?? (ConnectionString.Length == 0 ? $"{Variable} is not set: the connection string of a PostgreSQL database for tests" : null);

    /// <summary>Where the database is; empty where there is none.</summary>
    public static string ConnectionString { get; } = Environment.GetEnvironmentVariable(Variable) ?? "";
}
