namespace RaftOrleans.Lab;

/// <summary>What a file says under <c>study</c>.</summary>
/// <param name="Runs">The runs of each variant, or null.</param>
internal sealed record ScenarioStudy(IReadOnlyList<Variation> Variations, int? Runs)
{
    public const int MaxVariants = 200;

    /// <summary>The maximum for all variants and worlds together.</summary>
    public const int MaxRuns = 100_000;

    /// <summary>Names of <see cref="StudyStatistic"/>s.</summary>
    public IReadOnlyList<string> Show { get; init; } = [];
}

/// <summary>Settings that vary together; usually just one.</summary>
/// <param name="Levels">Each has a value for each of the settings.</param>
internal sealed record Variation(IReadOnlyList<ScenarioSetting> Settings, IReadOnlyList<IReadOnlyList<SettingValue>> Levels)
{
    public string Name => string.Join(" / ", Settings.Select(static setting => setting.Name));

    /// <summary>The values of a level, under the heading <see cref="Name"/>. Flags say nothing without their names.</summary>
    public string Label(int level) => Levels[level].Any(static value => value.IsFlag)
        ? SettingValue.InWords(Levels[level])
        : string.Join('/', Levels[level].Select(static value => value.Shown));

    /// <summary>The typed variations, and then those of the file that the user leaves alone.</summary>
    /// <param name="set">The names of the settings that have one value in all runs.</param>
    /// <exception cref="LabException">The user changes only some of the settings that the file varies together.</exception>
    public static List<Variation> Combine(IReadOnlyList<Variation> typed, Scenario file, IEnumerable<string> set)
    {
        HashSet<string> changed = [.. typed.SelectMany(static one => one.Settings).Select(static setting => setting.Name), .. set];
        return [.. typed, .. file.Study?.Variations.Where(IsLeftAlone) ?? []];

        bool IsLeftAlone(Variation variation)
        {
            string[] open = [.. variation.Settings.Select(static setting => setting.Name).Except(changed)];
            if (open.Length > 0 && open.Length < variation.Settings.Count)
            {
                throw new LabException(
                    LabFailure.Invalid, $"the file varies {variation.Name} together; also give {string.Join(" and ", open)}");
            }

            return open.Length > 0;
        }
    }

    /// <summary>Reads <c>nodes=3,5</c>; null for text of another form.</summary>
    /// <exception cref="LabException">A name or a value is invalid, or the list can be read in two ways.</exception>
    public static Variation? Parse(string text, IReadOnlyList<string> parameters)
    {
        if (text.Split('=', 2) is not [{ Length: > 0 } names, var values])
        {
            return null;
        }

        return Read(names, ValueList.Split(names, values), parameters);
    }

    /// <param name="names">A setting, or several with slashes between them. The values then have slashes too.</param>
    /// <exception cref="LabException">A name or a value is invalid.</exception>
    public static Variation Read(string names, IEnumerable<string> values, IReadOnlyList<string> parameters)
    {
        ScenarioSetting[] settings = [.. names.Split('/').Select(name => ScenarioSetting.Find(name.Trim(), parameters))];
        string[][] parts = [.. values.Select(value => value.Split('/', settings.Length, StringSplitOptions.TrimEntries))];
        if (Array.Find(parts, some => some.Length < settings.Length) is { } few)
        {
            throw new LabException(
                LabFailure.Invalid, $"{names} is '{string.Join('/', few)}'; it needs {settings.Length} values with '/' between them");
        }

        SettingValue[][] lists = [.. settings.Select((setting, i) => ValueList.Read(setting, parts.Select(some => some[i])))];
        List<IReadOnlyList<SettingValue>> levels = [];
        foreach (string value in parts.Select(static some => string.Join('/', some)))
        {
            SettingValue[] level = [.. lists.Select(list => list[levels.Count])];
            if (levels.Exists(earlier => earlier.SequenceEqual(level)))
            {
                throw new LabException(LabFailure.Invalid, $"{names} has the value '{value}' twice");
            }

            levels.Add(level);
        }

        return new Variation(settings, levels);
    }
}
