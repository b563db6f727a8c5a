using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>Reads scenario files. docs/reference/scenario-format.md and the JSON schema describe the format.</summary>
internal static class ScenarioFile
{
    /// <summary>The JSON schema's file name; every scenario file names it in its first line.</summary>
    public const string SchemaName = "scenario.schema.json";

    private const int MaxNameLength = 48;

    /// <summary>More than any scenario has, whatever its encoding.</summary>
    private const int MaxBytes = 4 * YamlReader.MaxCharacters;

    /// <exception cref="ScenarioFormatException">It is not a scenario; says everything that is wrong.</exception>
    public static Scenario Parse(string text, string file) => Draft(text, file).Valid();

    /// <summary>Reads a file that settings may still make valid. <see cref="ScenarioChanges.Apply"/> then judges it.</summary>
    /// <param name="settings">They replace its values first, and so pass the same checks.</param>
    /// <exception cref="ScenarioFormatException">It has no steps that could be read.</exception>
    internal static Scenario Draft(string text, string file, params IReadOnlyList<SettingValue> settings)
    {
        ScenarioProblems problems = new(file);
        YamlItem item = YamlReader.Read(text, problems) ?? throw new ScenarioFormatException(problems.Errors);
        item = ScenarioParameters.Substitute(item, settings, problems);
        item = settings.Aggregate(item, static (whole, value) => value.Setting.Put(whole, value.Text));
        YamlMap root = ScenarioGrammar.Root.Read(item, new YamlPlace(problems)) as YamlMap
            ?? throw new ScenarioFormatException(problems.Errors);

        // The options under 'off' were chosen for the file's own values.
        Scenario scenario = new ScenarioBuilder(problems).Build(settings.Count == 0 ? root : root.Without("off"), NameOf(file));
        scenario = scenario with { Source = file, Text = text };
        return problems.IsEmpty ? scenario : scenario with { Steps = [], Expectations = [], Errors = problems.Errors };
    }

    /// <summary>A scenario's name becomes part of the names of groups and reports.</summary>
    private static string NameOf(string file)
    {
        IEnumerable<char> letters = Path.GetFileNameWithoutExtension(file).Take(MaxNameLength)
            .Select(static letter => char.IsAsciiLetterOrDigit(letter) ? char.ToLowerInvariant(letter) : '-');
        return string.Concat(letters).Trim('-') is { Length: > 0 } name ? name : "scenario";
    }

    /// <exception cref="ScenarioFormatException">It is not a scenario; says everything that is wrong.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static Scenario Load(string path) => LoadDraft(path).Valid();

    /// <inheritdoc cref="Draft"/>
    internal static Scenario LoadDraft(string path) => Draft(Decoded(path, () => TextFile.Read(path, MaxBytes)), path);

    /// <summary>Reads the text of an upload. It never reads more than the announced length.</summary>
    /// <param name="file">Its name, for errors.</param>
    /// <param name="length">The number of bytes that the sender has announced.</param>
    /// <exception cref="ScenarioFormatException">It is too long, or it is not text.</exception>
    internal static async Task<string> ReadTextAsync(Stream content, string file, long length, CancellationToken cancellationToken)
    {
        if (length > MaxBytes)
        {
            throw TooLong(file);
        }

        byte[] bytes = new byte[length];
        int count = await content.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
        return Decoded(file, () => TextFile.Decode(bytes.AsSpan(0, count)));
    }

    /// <param name="decode">Returns null for too many bytes.</param>
    private static string Decoded(string file, Func<string?> decode)
    {
        try
        {
            return decode() ?? throw TooLong(file);
        }
        catch (TextFormatException e)
        {
            throw new ScenarioFormatException([new ScenarioError(file, e.Line, e.Column, "", e.Problem)]);
        }
    }

    private static ScenarioFormatException TooLong(string file) => new([new ScenarioError(file, 1, 1, "", YamlReader.TooLong)]);

    /// <summary>The JSON schema of scenario files, for editors.</summary>
    public static string Schema()
    {
        JsonObject definitions = [];
        JsonObject schema = new()
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["title"] = "Scenario of RaftOrleans",
            ["$ref"] = (string?)ScenarioGrammar.Root.Schema(definitions)["$ref"],
            ["definitions"] = definitions,
        };
        return schema.ToJsonString(ReportJson.Options) + "\n";
    }

    /// <summary>Breaks a rule of the group's nodes or hosts. Grains then run the scenario exactly.</summary>
    /// <param name="rule">A number or name of <see cref="BrokenRule"/>.</param>
    /// <exception cref="LabException">There is no such rule.</exception>
    public static Scenario WithBrokenRule(Scenario scenario, string rule)
    {
        GroupSpecification group = scenario.Group with { BrokenRule = rule };
        bool fitsGrains = group.BeyondGrains is null && !scenario.Model.ContainsKey(ScenarioFault.SecondActivation);
        return group.Validate() is [var error, ..]
            ? throw new LabException(LabFailure.Invalid, error)
            : scenario with
            {
                Group = group,
                Worlds = [.. scenario.Worlds.Except(fitsGrains ? [] : ["orleans"])],
                Changes = [.. scenario.Changes, $"the planted bug '{BrokenRule.Find(rule)!.Name}'"],
            };
    }
}
