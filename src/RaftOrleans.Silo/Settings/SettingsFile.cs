using System.Text;
using System.Text.Json;
using RaftOrleans.Verification;

namespace RaftOrleans.Silo;

/// <summary>Reads <c>silo.json</c>. Comments and trailing commas are allowed, because people write the file.</summary>
internal static class SettingsFile
{
    private const string DefaultName = "silo.json";

    private static readonly JsonDocumentOptions WithoutDuplicates =
        new() { AllowDuplicateProperties = false, AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>Finds the file that counts: the named one, else the one in the directory, else the one beside the program.</summary>
    /// <returns>The path, or null if there is no file.</returns>
    public static string? Locate(string? named, string directory)
    {
        if (named is null)
        {
            string[] candidates = [Path.Combine(directory, DefaultName), Path.Combine(AppContext.BaseDirectory, DefaultName)];
            return candidates.FirstOrDefault(File.Exists);
        }

        string path = Path.GetFullPath(named, directory);
        return File.Exists(path) ? path : throw new SettingsException($"there is no file {path}; check the value of --config");
    }

    public static SettingsProvider Read(string path)
    {
        string text = "";
        try
        {
            // AddJsonFile would replace invalid bytes silently.
            text = TextFile.Read(path);
            JsonUnicode.Check(text);

            // The provider would merge a section that stands twice.
            JsonDocument.Parse(text, WithoutDuplicates).Dispose();
            using MemoryStream json = new(Encoding.UTF8.GetBytes(text));
            IConfigurationRoot settings = new ConfigurationBuilder().AddJsonStream(json).Build();
            return new SettingsProvider(
                from setting in settings.AsEnumerable()
                where setting.Value is not null
                select new RawSetting(setting.Key, setting.Value!, Path.GetFileName(path)) { IsOfFile = true });
        }
        catch (TextFormatException exception)
        {
            throw new SettingsException($"{path}, {exception.Message}");
        }
        catch (JsonException exception) when (exception.LineNumber is not null)
        {
            // The parser's message may quote the file, with its tokens.
            throw new SettingsException($"{path}, {JsonProblem.Place(exception, text)}: this is not JSON");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException or JsonException)
        {
            throw new SettingsException(Diagnostic.Because($"{path} cannot be read", exception.Message));
        }
    }
}
