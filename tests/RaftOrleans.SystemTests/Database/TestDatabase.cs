using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Npgsql;

namespace RaftOrleans.SystemTests;

/// <summary>A database of its own on the PostgreSQL server for tests. It goes with the test.</summary>
internal sealed class TestDatabase : IAsyncDisposable
{
    private readonly string _name = $"test_{Guid.NewGuid():N}";

    /// <summary>How it is reached. Connections are not kept, so that it can be removed.</summary>
    public string ConnectionString => new NpgsqlConnectionStringBuilder(PostgreSqlFactAttribute.ConnectionString)
    {
        Database = _name,
        Pooling = false,
    }.ConnectionString;

    public static async Task<TestDatabase> CreateAsync()
    {
        TestDatabase database = new();
        await ExecuteAsync(PostgreSqlFactAttribute.ConnectionString, $"CREATE DATABASE {database._name}");
        return database;
    }

    public Task ExecuteAsync(string statements) => ExecuteAsync(ConnectionString, statements);

    public async Task<object?> AskAsync(string query)
    {
        await using NpgsqlConnection connection = new(ConnectionString);
        await connection.OpenAsync();
        await using NpgsqlCommand command = new(query, connection);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Carries out what <c>pg_dump</c> has written as text.</summary>
    public async Task RestoreAsync(string file)
    {
        await using NpgsqlConnection connection = new(ConnectionString);
        await connection.OpenAsync();
        using StreamReader dump = new(new GZipStream(File.OpenRead(file), CompressionMode.Decompress));
        StringBuilder statement = new();
        while (await dump.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("COPY ", StringComparison.Ordinal))
            {
                await using TextWriter rows = await connection.BeginTextImportAsync(line);
                while (await dump.ReadLineAsync() is { } row && row != "\\.")
                {
                    await rows.WriteAsync(row + "\n");
                }
            }
            else if (line is not ("" or ['\\', ..] or ['-', '-', ..]))
            {
                statement.AppendLine(line);
                if (line.EndsWith(';'))
                {
                    await using NpgsqlCommand command = new(statement.ToString(), connection);
                    await command.ExecuteNonQueryAsync();
                    statement.Clear();
                }
            }
        }
    }

    /// <summary>The text of a silo.json for one silo that keeps the disks of its nodes here.</summary>
    public string Settings(string more = "") => JsonSerializer.Serialize(new
    {
        Storage = new { Provider = "Grain:disks" },
        ConnectionStrings = new { tests = ConnectionString + more },
        Orleans = new { GrainStorage = new { disks = new { ProviderType = "AdoNet", ConnectionName = "tests" } } },
    });

    public async ValueTask DisposeAsync() =>
        await ExecuteAsync(PostgreSqlFactAttribute.ConnectionString, $"DROP DATABASE {_name} WITH (FORCE)");

    private static async Task ExecuteAsync(string connectionString, string statements)
    {
        await using NpgsqlConnection connection = new(connectionString);
        await connection.OpenAsync();
        await using NpgsqlCommand command = new(statements, connection);
        await command.ExecuteNonQueryAsync();
    }
}
