using System.Data;
using System.Data.Common;
using System.Globalization;
using Npgsql;

namespace RaftOrleans.Silo;

/// <summary>
/// The databases that the section Orleans names, for the members of the cluster and for grain storage. This host supports only PostgreSQL, so
/// users need not name it.
/// </summary>
internal static class DatabaseSettings
{
    private const string PostgreSql = "Npgsql";

    // The driver would open 100 connections, which is all that a PostgreSQL server with its defaults has for all silos and other clients.
    private const string Limit = "Maximum Pool Size=20";

    /// <summary>Finds the databases.</summary>
    /// <returns>The connection strings, each once, and the settings that the providers of Orleans need besides.</returns>
    public static (IReadOnlyList<string> ConnectionStrings, IReadOnlyDictionary<string, string?> Added) Read(IConfiguration settings)
    {
        List<string> errors = [];
        SortedSet<string> connections = new(StringComparer.Ordinal);
        Dictionary<string, string?> added = new(StringComparer.OrdinalIgnoreCase);
        foreach (string section in SectionsOf(settings))
        {
            string kind = settings[$"{section}:Invariant"] ?? PostgreSql;
            if (!kind.Equals(PostgreSql, StringComparison.OrdinalIgnoreCase))
            {
                errors.Add($"{section}:Invariant is '{kind}'; it must be {PostgreSql}, which is PostgreSQL and the default");
            }

            added[$"{section}:Invariant"] = PostgreSql;
            string? name = settings[$"{section}:ConnectionName"];
            string key = name is null || settings[$"{section}:ConnectionString"] is not null
                ? $"{section}:ConnectionString"
                : $"{SettingKeys.ConnectionStrings}:{name}";
            if (settings[key] is { } connection)
            {
                connections.Add(added[key] = WithLimit(connection));
            }
            else
            {
                errors.Add(name is not null
                    ? $"{section}:ConnectionName is '{name}', but there is no {SettingKeys.ConnectionStrings}:{name}"
                    : $"{section} has no ConnectionString; it needs one such as Host=127.0.0.1;Database=raft;Username=raft;Password=...,"
                        + $" or a ConnectionName of the section {SettingKeys.ConnectionStrings}");
            }
        }

        return errors.Count == 0 ? ([.. connections], added) : throw new SettingsException(errors);
    }

    /// <summary>Adds a limit of connections to a connection string that has none.</summary>
    internal static string WithLimit(string connection)
    {
        try
        {
            DbConnectionStringBuilder parts = new() { ConnectionString = connection };
            bool hasLimit = parts.Keys.Cast<string>().Select(static key => key.Replace(" ", "", StringComparison.Ordinal))
                .Any(static key => key.ToUpperInvariant() is "MAXIMUMPOOLSIZE" or "MAXPOOLSIZE");
            return hasLimit ? connection : $"{connection.TrimEnd(';', ' ')};{Limit}";
        }
        catch (ArgumentException)
        {
            // The driver reports a malformed connection string when it connects.
            return connection;
        }
    }

    private static IEnumerable<string> SectionsOf(IConfiguration settings) =>
        from setting in settings.GetSection(SettingKeys.Orleans).AsEnumerable()
        where setting.Key.EndsWith(":ProviderType", StringComparison.OrdinalIgnoreCase)
            && "AdoNet".Equals(setting.Value, StringComparison.OrdinalIgnoreCase)
        orderby setting.Key
        select setting.Key[..setting.Key.LastIndexOf(':')];
}

/// <summary>Creates the tables that the ADO.NET providers of Orleans need, before the silo starts. The providers come without them.</summary>
internal sealed class DatabaseSchema(IReadOnlyList<string> connectionStrings) : IHostedService
{
    // Silos that start at the same time wait for each other by this lock, whose number no other program uses.
    private const long LockId = 0x52_61_66_74;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (string connectionString in connectionStrings)
        {
            await CreateAsync(connectionString, cancellationToken);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static async Task CreateAsync(string connectionString, CancellationToken cancellation)
    {
        try
        {
            await using NpgsqlConnection connection = new(connectionString);
            await connection.OpenAsync(cancellation);
            await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellation);
            await ExecuteAsync($"SELECT pg_advisory_xact_lock({LockId.ToString(CultureInfo.InvariantCulture)})", connection, cancellation);
            if (new NpgsqlConnectionStringBuilder(connectionString).SearchPath?.Trim() is { Length: > 0 } name && name.All(IsPlain))
            {
                // A user who may not create schemas may still use one.
                await ExecuteAsync(
                    $"DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = lower('{name}')) THEN CREATE SCHEMA {name}; END IF; END $$",
                    connection,
                    cancellation);
            }

            await using Stream file = typeof(DatabaseSchema).Assembly.GetManifestResourceStream("orleans-postgresql.sql")!;
            using StreamReader tables = new(file);
            await ExecuteAsync(await tables.ReadToEndAsync(cancellation), connection, cancellation);
            await transaction.CommitAsync(cancellation);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            // An administrator has created the tables for a user without this right. If not, the silo reports that they are missing.
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.RaiseException)
        {
            // The script itself refuses the database, with a reason for users.
            throw Unusable(exception.MessageText, exception);
        }
        catch (Exception exception) when (exception is NpgsqlException or ArgumentException)
        {
            throw Unusable(exception.Message, exception);
        }
    }

    private static bool IsPlain(char letter) => char.IsAsciiLetterOrDigit(letter) || letter == '_';

    private static async Task ExecuteAsync(string text, NpgsqlConnection connection, CancellationToken cancellation)
    {
        await using NpgsqlCommand command = new(text, connection);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    // The connection string may hold a password, so the message does not contain it.
    private static InvalidOperationException Unusable(string reason, Exception cause) =>
        new($"the database of the section {SettingKeys.Orleans} cannot be used, because {reason.ReplaceLineEndings(" ")}", cause);
}
