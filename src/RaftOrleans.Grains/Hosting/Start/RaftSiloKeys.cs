using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Reads the options of a silo from the section <c>Raft</c>. Where that is silent, the keys of Orleans and of <c>raft-silo</c> count.</summary>
/// <param name="errors">Gets a line for each malformed value. A line begins with the key.</param>
/// <param name="unknown">Gets a line for each unknown key of the section; null if those are errors too.</param>
internal sealed class RaftSiloKeys(IConfiguration configuration, List<string> errors, List<string>? unknown = null)
{
    private const string Section = SettingNames.Section;
    private const string GrainStoragePrefix = "Grain:";

    /// <summary>The keys of the silo. The section also has those of <see cref="GroupKeys"/>.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. typeof(RaftSiloOptions).GetProperties().Select(static property => property.Name), SecretSetting.FileKey];

    /// <summary>Those errors that are about the value of one key of the library, with that key.</summary>
    public List<(string Key, string Error)> WrongValues { get; } = [];

    public RaftSiloOptions Read()
    {
        IConfigurationSection section = configuration.GetSection(Section);
        RejectUnknown(section);
        RaftSiloOptions options = new()
        {
            Name = section[nameof(options.Name)] ?? configuration["Orleans:Name"],
            Data = section[nameof(options.Data)],
            AllowInMemory = Value<bool>(MemoryCheck.Setting, ValueText.Flag, "true or false") ?? false,
            Address = section[nameof(options.Address)] ?? configuration["Orleans:Endpoints:AdvertisedIPAddress"],
            Port = Number($"{Section}:{nameof(options.Port)}") ?? Number("Orleans:Endpoints:SiloPort"),
            GatewayPort = Number($"{Section}:{nameof(options.GatewayPort)}") ?? Number("Orleans:Endpoints:GatewayPort"),
            Silos = Number($"{Section}:{nameof(options.Silos)}") ?? Number("Cluster:Silos"),
            Cluster = section[nameof(options.Cluster)] is { Length: > 0 } cluster ? cluster : null,
            Members = RaftClustering.ListOf(section.GetSection(nameof(options.Members))),
            Self = section[nameof(options.Self)],
            Seat = section[nameof(options.Seat)],
            Listen = section[nameof(options.Listen)] is { Length: > 0 } listen ? listen : null,
            Secret = ReadSecret(section),
            ProtectPorts = Value<bool>(PortProtection.Setting, ValueText.Flag, "true or false"),
            AllowFaults = Value<bool>(FaultGate.Setting, ValueText.Flag, "true or false"),
            AllowReplacedProviders =
                Value<bool>($"{Section}:{nameof(options.AllowReplacedProviders)}", ValueText.Flag, "true or false") ?? false,
            HasHomes = nameof(NodePlacement.Home).Equals(configuration["Cluster:Placement"], StringComparison.OrdinalIgnoreCase),
            Groups = GroupKeys.Read(section, errors),
        };
        ReadPlacement(options);
        ReadFounders(options);
        ReadProbes(options);
        ReadStorage(options);
        ReadQuotas(section.GetSection(nameof(options.Quotas)), options);
        ReadBackup(section.GetSection(nameof(options.Backup)), options.Backup);
        return options;
    }

    private void RejectUnknown(IConfigurationSection section)
    {
        string[] known = [.. Names, .. GroupOptions.Names];
        foreach (IConfigurationSection child in section.GetChildren().Where(child => !known.Contains(child.Key, StringComparer.OrdinalIgnoreCase)))
        {
            string? nearest = Spelling.Nearest(child.Key, known);
            string meant = nearest is null ? "" : $" (did you mean {Section}:{nearest}?)";

            // Without its members, the silo could run alone.
            (nearest == nameof(RaftSiloOptions.Members) ? errors : unknown ?? errors).Add(
                $"{child.Path} is not a setting; the settings are {string.Join(", ", Names)} and the options of groups, "
                + $"such as {GroupOptions.Names[0]}{meant}");
        }
    }

    private void ReadPlacement(RaftSiloOptions options)
    {
        options.Zone = configuration[$"{Section}:{nameof(options.Zone)}"]?.Trim() is { Length: > 0 } zone ? zone : null;
        options.HoldsNodes = Value<bool>($"{Section}:{nameof(options.HoldsNodes)}", ValueText.Flag, "true or false") ?? true;
        options.PlaceGrainsWithState =
            Value<bool>($"{Section}:{nameof(options.PlaceGrainsWithState)}", ValueText.Flag, "true or false") ?? false;
        options.ReplaceAfter = Value($"{Section}:{nameof(options.ReplaceAfter)}", Time, "a time such as 5m or 00:05:00") ?? options.ReplaceAfter;
        options.UpgradeAfter = Value($"{Section}:{nameof(options.UpgradeAfter)}", Time, "a time such as 1h or 01:00:00") ?? options.UpgradeAfter;
    }

    private void ReadFounders(RaftSiloOptions options)
    {
        options.AllowFounding = Value<bool>($"{Section}:{nameof(options.AllowFounding)}", ValueText.Flag, "true or false") ?? true;
        IConfigurationSection clustering = configuration.GetSection(SettingNames.OrleansClustering);
        if (options.Members.Count == 0 && RaftClustering.Type.Equals(clustering["ProviderType"], StringComparison.OrdinalIgnoreCase))
        {
            RaftClusteringOptions founders = new();
            RaftClustering.Read(clustering, founders, errors);
            (options.Members, options.Self, options.Secret) = (founders.Members, options.Self ?? founders.Self, options.Secret ?? founders.Secret);
            (options.Seat, options.Listen) = (options.Seat ?? founders.Seat, options.Listen ?? founders.Listen);
        }
    }

    private void ReadProbes(RaftSiloOptions options)
    {
        int? missed = Value<int>("Cluster:MissedProbes", static text => Whole(text) is { } count and >= 1 and <= 100 ? count : null, "a number, 1 to 100");
        TimeSpan? timeout = Value<TimeSpan>(
            "Cluster:ProbeTimeout", static text => Time(text) is { TotalMilliseconds: >= 100 and <= 60_000 } time ? time : null, "100ms to 1m");
        if (missed is not null || timeout is not null)
        {
            (options.ProbeTimeout, options.MissedProbes) = (timeout ?? options.ProbeTimeout, missed ?? options.MissedProbes);
        }

        if (Value($"{Section}:{nameof(options.LostAfter)}", Time, "a time such as 5s or 00:00:05") is { } silence)
        {
            options.LostAfter = silence;
        }
    }

    /// <summary>An application may have a section <c>Storage</c> of its own, so only the providers of <c>raft-silo</c> make it count.</summary>
    private void ReadStorage(RaftSiloOptions options)
    {
        options.VerifyInterval = Value($"{Section}:{nameof(options.VerifyInterval)}", Time, "a time such as 1h or 01:00:00") ?? options.VerifyInterval;
        options.Engine = Value($"{Section}:{nameof(options.Engine)}", EngineOf, string.Join(" or ", Enum.GetNames<RaftEngine>())) ?? options.Engine;
        options.EngineMemory = Bytes($"{Section}:{nameof(options.EngineMemory)}");
        string provider = configuration["Storage:Provider"] ?? "";
        if (provider.Equals("File", StringComparison.OrdinalIgnoreCase))
        {
            options.Data ??= configuration["Storage:Path"];
        }
        else if (options.Data is null && provider.StartsWith(GrainStoragePrefix, StringComparison.OrdinalIgnoreCase))
        {
            options.GrainStorage = provider[GrainStoragePrefix.Length..];
        }

        if (configuration["Storage:Fsync"] is { Length: > 0 } text)
        {
            options.Files = FsyncText.TryParse(text);
            if (options.Files is null)
            {
                errors.Add($"Storage:Fsync is '{text}'; it must be {FsyncText.Allowed}");
            }
        }
    }

    private void ReadQuotas(IConfigurationSection quotas, RaftSiloOptions options)
    {
        if (quotas.Value is { Length: > 0 } text)
        {
            Refuse(
                quotas.Path,
                $"{quotas.Path} is '{text}'; it must be a section with a number of bytes for each group, such as {quotas.Path}:name");
        }

        foreach (IConfigurationSection quota in quotas.GetChildren())
        {
            if (Bytes(quota.Path) is { } size)
            {
                options.Quotas[quota.Key] = size;
            }
        }
    }

    private void ReadBackup(IConfigurationSection section, RaftBackupOptions options)
    {
        IReadOnlyList<string> known = RaftBackupOptions.Names;
        errors.AddRange(section.GetChildren().Where(child => !known.Contains(child.Key, StringComparer.OrdinalIgnoreCase)).Append(section.Value is { Length: > 0 } ? section : null)
            .OfType<IConfigurationSection>()
            .Select(other => $"{other.Path} is not a setting; {section.Path} has {string.Join(", ", known)}"));
        options.Directory = section[nameof(options.Directory)] is { Length: > 0 } directory ? directory : null;
        options.Restore = section[nameof(options.Restore)] is { Length: > 0 } archive ? archive : null;
        options.Interval = Value($"{section.Path}:{nameof(options.Interval)}", Time, "a time such as 1h or 01:00:00") ?? options.Interval;
        options.Keep = Number($"{section.Path}:{nameof(options.Keep)}") ?? options.Keep;
    }

    private static int? Whole(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    private static TimeSpan? Time(string text) => ValueText.Time(text);

    private static RaftEngine? EngineOf(string text) =>
        Enum.GetValues<RaftEngine>().Cast<RaftEngine?>().FirstOrDefault(engine => text.Trim().Equals($"{engine}", StringComparison.OrdinalIgnoreCase));

    private long? Bytes(string key) =>
        Value<long>(key, static text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes) ? bytes : null, "a number of bytes");

    private string? ReadSecret(IConfigurationSection section)
    {
        List<string> ofFile = [];
        string? secret = SecretSetting.Read(section, ofFile);
        ofFile.ForEach(error => Refuse($"{section.Path}:{SecretSetting.FileKey}", error));
        return secret;
    }

    private void Refuse(string key, string error)
    {
        errors.Add(error);
        WrongValues.Add((key, error));
    }

    private int? Number(string key) => Value(key, Whole, "a whole number");

    private T? Value<T>(string key, Func<string, T?> parse, string allowed)
        where T : struct
    {
        if (configuration[key] is not { Length: > 0 } text)
        {
            return null;
        }

        T? value = parse(text);
        if (value is null)
        {
            Refuse(key, $"{key} is '{text}'; it must be {allowed}");
        }

        return value;
    }
}

/// <summary>How users write when files are synchronised.</summary>
internal static class FsyncText
{
    public const string Allowed = "Batch (before every answer), an interval from 1ms to 1h, or Never";

    /// <returns>Null if the text is not allowed.</returns>
    public static WriteAheadLogOptions? TryParse(string text)
    {
        WriteAheadLogOptions? options = text.ToUpperInvariant() switch
        {
            "BATCH" => new() { Fsync = FsyncPolicy.Batch },
            "NEVER" => new() { Fsync = FsyncPolicy.Never },
            _ => DurationText.TryParse(text, out TimeSpan interval) ? new() { Fsync = FsyncPolicy.Interval, FsyncInterval = interval } : null,
        };
        return options?.Validate().Count == 0 ? options : null;
    }
}
