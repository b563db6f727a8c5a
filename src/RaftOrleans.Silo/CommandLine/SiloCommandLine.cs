using System.CommandLine;
using System.CommandLine.Parsing;

namespace RaftOrleans.Silo;

internal sealed record SiloArguments(string? ConfigFile, IReadOnlyList<RawSetting> Settings, string? Preset);

/// <summary>Reads the command line: a few options with names of their own, and <c>--Section:Key=value</c> for every setting.</summary>
internal sealed class SiloCommandLine
{
    private readonly Option<string> _config = new("--config")
    {
        Description = "The settings file; by default silo.json in this directory, or the one beside the program",
        HelpName = "file",
    };

    private readonly Option<string> _preset =
        Make(Presets.Option, PaperPreset.Name, "Raft as in the paper: five nodes, slow enough to watch, no extensions; it overrides the settings file");

    private readonly RootCommand _command = new(
        "Hosts Raft groups and serves the REST API. Every setting of silo.json can also be given as --Section:Key=value, "
        + "or as an environment variable RAFT_Section__Key.");

    public SiloCommandLine()
    {
        _command.Add(_config);
        _command.Add(_preset);
        foreach ((Option<string> option, _) in Shortcuts)
        {
            _command.Add(option);
        }
    }

    /// <summary>Options for the most common settings, with the keys that they set.</summary>
    public IReadOnlyList<(Option<string> Option, string Key)> Shortcuts { get; } =
    [
        (Make("--world", "auto|orleans|simulated", "The world; auto is Orleans"), SettingKeys.World),
        (Make("--port", "port", "The port of the API (8080); 0 for a free one"), SettingKeys.Port),
        (Make("--node-ports", "port|off", "The first port of the nodes (12000); 0 for free ones"), SettingKeys.NodePorts),
        (Make("--data", "dir", "Keep the disks of the nodes in this directory, so that data survives a restart of the host"),
            SettingKeys.StoragePath),
        (Make("--seed", "n", "The seed of the world; the same seed gives the same run of the simulated world"), SettingKeys.Seed),
        (Make("--node", "command", "Your own node in the simulated world, such as \"python3 node.py\""), SettingKeys.Node),
        (Make("--variants", "file", "Load the variants of Raft in this .cs file, project or assembly"), SettingKeys.Variants),
        (Make("--variant", "name", "The variant of Raft of the first groups"), SettingKeys.Variant),
        (Make("--follow", "all|node|off", "Print the elections and faults of all nodes, every step of one node, or nothing"),
            SettingKeys.Follow),
    ];

    /// <summary>Reads the command line, or prints help or version if the user asks for it.</summary>
    /// <returns>The arguments, or null if help or version was printed.</returns>
    public SiloArguments? Read(IReadOnlyList<string> args, TextWriter output)
    {
        List<RawSetting> settings = [];
        List<string> rest = TakeSettings(args, settings);
        ParseResult result = _command.Parse(rest, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (result.Errors is [ParseError first, ..])
        {
            // Further errors follow from the first: the value of an unknown option, for example, is unknown as well.
            throw new SettingsException($"{Prose.Clause(first.Message)}; {Meant(first, rest)}");
        }

        // Only help and version have an action.
        if (result.Action is not null)
        {
            result.Invoke(new InvocationConfiguration { Output = output });
            return null;
        }

        foreach ((Option<string> option, string key) in Shortcuts)
        {
            if (result.GetValue(option) is not { } value)
            {
                continue;
            }

            settings.Add(new RawSetting(key, value, option.Name));
            if (key == SettingKeys.StoragePath && !settings.Exists(IsProvider))
            {
                // A user who names a directory wants files in it.
                settings.Add(new RawSetting(SettingKeys.StorageProvider, StorageSettings.File, option.Name));
            }
        }

        return new SiloArguments(result.GetValue(_config), settings, result.GetValue(_preset));
    }

    private static Option<string> Make(string name, string helpName, string description) =>
        new(name) { HelpName = helpName, Description = description };

    private static bool IsProvider(RawSetting setting) =>
        setting.Key.Equals(SettingKeys.StorageProvider, StringComparison.OrdinalIgnoreCase);

    /// <summary>Takes out the settings in their general form, because the parser knows only its own options.</summary>
    private List<string> TakeSettings(IReadOnlyList<string> args, List<RawSetting> settings)
    {
        List<string> rest = [];
        for (int i = 0; i < args.Count; i++)
        {
            string[] parts = args[i].Split('=', 2);
            if (!IsSetting(parts[0]))
            {
                rest.Add(args[i]);
                continue;
            }

            string? value = parts.Length == 2 ? parts[1]
                : i + 1 < args.Count && !args[i + 1].StartsWith("--", StringComparison.Ordinal) ? args[++i]
                : throw new SettingsException($"{parts[0]} has no value; give it as {parts[0]}=value");
            settings.Add(new RawSetting(parts[0][2..], value, parts[0]));
        }

        return rest;
    }

    private bool IsSetting(string name) =>
        name.StartsWith("--", StringComparison.Ordinal)
        && (name.Contains(':', StringComparison.Ordinal)
            || (Shortcuts.All(shortcut => shortcut.Option.Name != name)
                && SettingKeys.TopLevel.Contains(name[2..], StringComparer.OrdinalIgnoreCase)));

    private string Meant(ParseError error, List<string> args) => args
        .Where(arg => arg.StartsWith('-') && error.Message.Contains($"'{arg}'", StringComparison.Ordinal))
        .Select(arg => Spelling.Nearest(arg.Split('=')[0], _command.Options.Select(option => option.Name)))
        .FirstOrDefault(name => name is not null) is { } meant
        ? $"did you mean {meant}?"
        : "use --help to see all options";
}
