using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>Reads scenario files. docs/reference/scenario-format.md and the JSON schema describe the format.</summary>
public static class ScenarioFile
{
    /// <summary>The JSON schema's file name; every scenario file names it in its first line.</summary>
    public const string SchemaName = "scenario.schema.json";

    /// <summary>More than any scenario has, whatever its encoding.</summary>
    private const int MaxBytes = 4 * YamlReader.MaxCharacters;

    /// <exception cref="ScenarioFormatException">It is not a scenario; says everything that is wrong.</exception>
    public static Scenario Parse(string text, string file)
    {
        ScenarioProblems problems = new(file);
        YamlItem? item = YamlReader.Read(text, problems);
        if (item is not null)
        {
            ScenarioGrammar.Root.Check(item, "", problems);
        }

        problems.ThrowIfAny();
        Scenario scenario = new ScenarioBuilder(problems).Build((YamlMap)item!);
        problems.ThrowIfAny();
        return scenario with { Source = file, Text = text };
    }

    /// <exception cref="ScenarioFormatException">It is not a scenario; says everything that is wrong.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static Scenario Load(string path) => Parse(Decoded(path, () => TextFile.Read(path, MaxBytes)), path);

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

    /// <summary>Breaks a rule of the group's nodes or hosts; the scenario can then run in the simulated world only.</summary>
    /// <param name="rule">A number or name of <see cref="BrokenRule"/>.</param>
    /// <exception cref="LabException">There is no such rule.</exception>
    public static Scenario WithBrokenRule(Scenario scenario, string rule)
    {
        GroupSpecification group = scenario.Group with { BrokenRule = rule };
        return group.Validate() is [var error, ..]
            ? throw new LabException(LabFailure.Invalid, error)
            : scenario with { Group = group, Worlds = [.. scenario.Worlds.Intersect(["simulated"])] };
    }

    /// <exception cref="LabException">There is no such option, or the value is not allowed.</exception>
    public static Scenario WithOption(Scenario scenario, string key, string value)
    {
        YamlMapField field = ScenarioOptions.Fields.FirstOrDefault(known => known.Name == key)
            ?? throw new LabException(
                LabFailure.Invalid, $"there is no option '{key}', there are {string.Join(", ", ScenarioOptions.Fields.Select(known => known.Name))}");
        if (!field.Shape.Fits(new YamlText(value, false, 1, 1)))
        {
            throw new LabException(LabFailure.Invalid, $"{key} is '{value}', allowed is {field.Shape.Allowed}");
        }

        GroupSpecification group = scenario.Group with { Options = GroupOptions.With(scenario.Group.Options, key, value) };
        return group.Options.Validate() is [var error, ..]
            ? throw new LabException(LabFailure.Invalid, error)
            : scenario with { Group = group };
    }
}
