using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>A contract in the sources of an application. It stands for what the deployed groups have stored.</summary>
internal static class ContractFile
{
    /// <summary>What a deterministic build puts in place of the top of the repository.</summary>
    private const string MappedTop = "/_/";

    private static readonly JsonSerializerOptions Readable = new(MessageJson.Options) { WriteIndented = true, NewLine = "\n" };

    /// <summary>Compares a build with the file, and records an allowed change in it.</summary>
    /// <exception cref="InvalidOperationException">The file refuses the build, is no contract, or was missing.</exception>
    public static void Check(StoredContract build, string path)
    {
        if (!File.Exists(path))
        {
            Write(build, path);
            throw new InvalidOperationException($"there was no contract to compare with, so {path} was written; commit it, and run the test again");
        }

        StoredContract stored = Read(path);
        if (stored.Refuse(build) is { } refusal)
        {
            throw new InvalidOperationException($"{refusal}. If {path} has changes that were never deployed, put back its deployed version");
        }

        if (stored.Fingerprint != build.Fingerprint)
        {
            Write(build, path);
        }
    }

    /// <summary>The path of a file that is named relative to a source file.</summary>
    public static string Locate(string file, string sourceFile)
    {
        for (string? top = AppContext.BaseDirectory; top is not null && sourceFile.StartsWith(MappedTop, StringComparison.Ordinal); top = Path.GetDirectoryName(top))
        {
            sourceFile = Path.Combine(top, sourceFile[MappedTop.Length..]) is var candidate && File.Exists(candidate) ? candidate : sourceFile;
        }

        return Path.GetFullPath(Path.Combine(Path.GetDirectoryName(sourceFile) ?? "", file));
    }

    private static StoredContract Read(string path)
    {
        try
        {
            StoredContract? stored = JsonSerializer.Deserialize<StoredContract>(TextFile.Read(path), Readable);
            return stored is { Machine: not null, State: not null, Commands: not null, Types: not null, TypesInCommands: not null }
                ? stored
                : throw new JsonException("a part is missing");
        }
        catch (Exception error) when (error is JsonException or TextFormatException)
        {
            throw new InvalidOperationException($"{path} is not a contract: {error.Message}; put back its deployed version", error);
        }
    }

    private static void Write(StoredContract build, string path) => File.WriteAllText(path, JsonSerializer.Serialize(build, Readable) + "\n");
}
