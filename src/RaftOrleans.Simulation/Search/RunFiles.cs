using System.Text.Json;

namespace RaftOrleans.Simulation;

/// <summary>Reads the files of runs.</summary>
internal static class RunFiles
{
    /// <param name="what">What the file should be, for the message.</param>
    /// <param name="whyNot">Says why a run is invalid, or null.</param>
    /// <exception cref="LabException">The text is not such a file; the message says where and why.</exception>
    public static T Parse<T>(string json, JsonSerializerOptions options, string what, Func<T, string?> whyNot)
    {
        JsonElement parsed = default;
        try
        {
            JsonUnicode.Check(json);
            parsed = JsonElement.Parse(
                json, new() { AllowDuplicateProperties = false, AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            T run = JsonSerializer.Deserialize<T>(json, options) ?? throw new JsonException("it is empty");
            return whyNot(run) is { } problem
                ? throw new LabException(LabFailure.Invalid, $"this is not a {what}, because {problem}")
                : run;
        }
        catch (JsonException error)
        {
            // Only errors of the serializer have a path.
            string problem = error.Path is { } path
                ? $"{JsonProblem.Place(error, json)}: {JsonMismatch.Describe(path, parsed, options.GetTypeInfo<T>())}"
                : JsonProblem.Describe(error, json);
            throw new LabException(LabFailure.Invalid, $"this is not a {what}, because {problem}", error);
        }
        catch (NotSupportedException error)
        {
            throw new LabException(LabFailure.Invalid, $"not a {what}: a command or another part does not say of which kind it is", error);
        }
    }
}

/// <summary>The smallest run that shows each known bug, as the table of kills has it. They lie beside the program.</summary>
internal static class KnownRuns
{
    /// <summary>The run of a broken rule.</summary>
    /// <param name="directory">Where the runs lie; null for beside the program.</param>
    /// <returns>The run; null where the program was shipped without it.</returns>
    /// <exception cref="LabException">Its file is corrupt.</exception>
    public static FailingRun? Find(BrokenRule rule, string? directory = null)
    {
        directory ??= Path.Combine(AppContext.BaseDirectory, KillTableDocument.RunsDirectory);
        string path = Path.Combine(directory, KillTableDocument.FileName(rule));
        try
        {
            return File.Exists(path) ? FailingRun.Parse(File.ReadAllText(path)) : null;
        }
        catch (LabException failure)
        {
            throw new LabException(failure.Reason, Diagnostic.Because($"the shipped run {path} is corrupt", failure.Message), failure);
        }
    }
}
