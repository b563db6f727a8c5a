namespace RaftOrleans.Lab;

/// <summary>The variant of a scenario's group, with the parameters and regions that the file gives it.</summary>
internal static class ScenarioVariant
{
    private const string ParametersKey = "variantParameters";

    /// <summary>Begins the name of a parameter in <c>--set</c> and <c>--vary</c>.</summary>
    private const string Prefix = "variant.";

    private static readonly YamlTextShape Value =
        YamlTextShape.Matching("^[A-Za-z0-9_.+-]+$", "a number, a flag, or regions such as us+us+eu");

    public static YamlMapField NameField => new(
        "variant",
        YamlTextShape.Matching(
            $"^[A-Za-z0-9-]{{1,{KnownVariants.MaxNameLength}}}(:[A-Za-z0-9_]+=[A-Za-z0-9_.+-]+)*$",
            $"the name of a variant, such as sizes or sizes:commit=2, or {KnownVariants.Standard}"),
        "A variant of Raft that the console, the host or the test has loaded; default standard.");

    public static YamlMapField ParametersField(YamlTextShape name, int most) => new(
        ParametersKey, new YamlTableShape(name, Value, most), "Values for the parameters of the variant. Standard Raft ignores them.");

    /// <returns>Null for standard Raft, and for a variant that cannot be used.</returns>
    public static string? Read(YamlMap? map, NetworkLayout? layout, ScenarioProblems problems)
    {
        if (KnownVariants.Read(map?.TextOrNull("variant")) is not { } named)
        {
            return null;
        }

        IEnumerable<string> regions = from parameter in KnownVariants.Find(named)?.Parameters ?? []
                                      where parameter.Value is RegionMap && layout is { Regions.Count: > 0 }
                                      select VariantParameters.Format(parameter.Name, string.Join(RegionMap.Separator, layout!.Regions));
        IEnumerable<string> given = from entry in (map![ParametersKey] as YamlMap)?.Entries ?? []
                                    select VariantParameters.Format(entry.Key.Text, (entry.Value as YamlText)?.Text ?? "");
        string bare = KnownVariants.BareName(named);
        string variant = string.Concat([bare, .. regions, named[bare.Length..], .. given]);
        string? twice = given.Select(static setting => VariantParameters.KeyOf(setting[1..]))
            .Intersect(named.Split(VariantParameters.Separator).Skip(1).Select(VariantParameters.KeyOf)).FirstOrDefault();
        string? wrong = twice is null
            ? KnownVariants.WhyNot(variant)
            : $"'{twice}' is set in its name and in {ParametersKey}; change it with {Prefix}{twice}";
        if (wrong is not null)
        {
            problems.Add(map["variant"]!, "group.variant", $"cannot be used, because {wrong}");
            return null;
        }

        return variant;
    }

    public static bool IsParameter(ScenarioSetting setting) => setting.Section == $"group.{ParametersKey}";

    /// <summary>The setting of a parameter. One of a loaded variant needs no prefix.</summary>
    public static ScenarioSetting? FindSetting(string name)
    {
        bool hasPrefix = name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);
        string own = (hasPrefix ? name[Prefix.Length..] : name).ToLowerInvariant();
        return hasPrefix || KnownVariants.Names.Any(variant => KnownVariants.Find(variant)?.Parameters.Any(one => one.Name == own) == true)
            ? new ScenarioSetting($"group.{ParametersKey}", new YamlMapField(own, Value, "")) { Name = Prefix + own }
            : null;
    }
}
