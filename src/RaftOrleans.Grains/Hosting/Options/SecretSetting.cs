using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Reads the secret of a section: its key <c>Secret</c>, or the file that its key <c>SecretFile</c> names.</summary>
internal static class SecretSetting
{
    public const string FileKey = "SecretFile";
    private const int MaxFileBytes = 64 << 10;

    /// <param name="errors">Gets the reason why the file does not count; null to throw it.</param>
    public static string? Read(IConfigurationSection section, List<string>? errors = null)
    {
        string? secret = section[nameof(RaftSiloOptions.Secret)];
        if (section[FileKey] is not { Length: > 0 } path)
        {
            return secret;
        }

        try
        {
            return secret is { Length: > 0 } ? Refuse($"and {section.Path}:Secret is set too; remove one of them")
                : new FileInfo(path).Length > MaxFileBytes ? Refuse($"which has more than {MaxFileBytes} bytes")
                : TextFile.Read(path).Trim() is { Length: > 0 } text ? text
                : Refuse("which is empty");
        }
        catch (TextFormatException)
        {
            // The exception would show a byte of the secret.
            return Refuse("which is not text in UTF-8");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return Refuse($"which cannot be read ({Prose.Clause(failure.Message)})");
        }

        string? Refuse(string reason)
        {
            string error = $"{section.Path}:{FileKey} is '{path}', {reason}";
            (errors ?? throw new OrleansConfigurationException(error)).Add(error);
            return null;
        }
    }
}
