using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The silo that follows from wishes and configuration. It does not depend on the order of the wishes.</summary>
internal sealed record SiloPlan(SiloWishes Wishes)
{
    /// <summary>The section <c>Raft</c> with the changes of the code; all defaults where the section does not count.</summary>
    public RaftSiloOptions Options { get; private init; } = new();

    /// <summary>Null where the section <c>Raft</c> does not count, or has errors.</summary>
    public RaftSiloSettings? Settings { get; private init; }

    /// <summary>Whether the silo gets the defaults of <c>AddRaftSilo</c>. Otherwise only the keys that the user has set change an option of Orleans.</summary>
    public bool HasDefaults { get; private init; }

    /// <summary>A later wish may still remove them, by a directory for the data, say.</summary>
    public IReadOnlyList<string> Errors { get; private init; } = [];

    public IReadOnlyList<string> Warnings { get; private init; } = [];

    public bool HasNodes => Wishes.Silo || Wishes.Lab || Wishes.Provider || Settings is not null;

    public bool HasFounders => Errors.Count == 0 && (Wishes.Founders || Wishes.ConfiguredFounders || Options.Members.Count > 0);

    public string? SharedDirectory => HasFounders ? null : Options.Cluster ?? Wishes.SharedDirectory;

    /// <summary>Whether the silo runs alone unless the application has a clustering of its own.</summary>
    public bool MayBeAlone => !Wishes.TestCluster && !HasFounders && SharedDirectory is null && (Wishes.Provider || Settings is not null || Errors.Count > 0);

    /// <summary>The directory that the library opens; null if there is none, or the application opens one.</summary>
    public string? Data => Wishes.Files is null ? Options.Data : null;

    /// <summary>Whether <see cref="Data"/> is the application's folder in Development, where each silo has a directory.</summary>
    public bool HasDefaultData { get; private init; }

    /// <summary>Reads and checks the settings. It opens no data and registers nothing.</summary>
    public static SiloPlan Resolve(SiloWishes wishes, IConfiguration configuration)
    {
        List<string> errors = [], warnings = [];
        if (wishes.TestCluster)
        {
            GroupKeys groups = wishes.Silo ? new RaftSiloKeys(configuration, errors).Read().Groups : GroupKeys.None;
            return new SiloPlan(wishes) { Options = new() { Groups = groups }, Errors = [.. errors, .. groups.Validate()] };
        }

        // An application that sets up everything in code may have a section of this name for itself.
        IConfigurationSection section = configuration.GetSection(SettingNames.Section);
        bool ownsSection = wishes.Silo || wishes.ConfiguredProvider || (wishes.ConfiguredFounders && section.Exists());
        bool mayUseDefaultData = wishes is { DefaultData: not null, Files: null, DisksInStorage: false }
            && (wishes.Silo || wishes.Provider);
        if (!ownsSection && !mayUseDefaultData
            && !(section.Exists() && wishes.Files is null && (wishes.Provider || wishes.Lab || wishes.Founders)))
        {
            return new SiloPlan(wishes);
        }

        bool hasDefaults = wishes.Silo
            || (wishes.ConfiguredFounders && section.Exists())
            || section.GetSection(nameof(RaftSiloOptions.Members)).Exists()
            || section[nameof(RaftSiloOptions.Cluster)] is not null;
        IConfiguration keys = hasDefaults ? configuration : new ConfigurationBuilder().AddInMemoryCollection(section.AsEnumerable()).Build();
        RaftSiloOptions options = new RaftSiloKeys(keys, errors, unknown: ownsSection ? errors : warnings).Read();
        wishes.Configure?.Invoke(options);
        wishes.Override?.Invoke(options);
        if (wishes.Files is { } files)
        {
            warnings.AddRange(options.Data is null ? []
                : [$"Raft:Data is '{options.Data}', but AddRaftFiles has '{files.Path}', which takes precedence; remove one of them"]);
            options.Data = files.Path;
        }

        bool hasDefaultData = mayUseDefaultData && options is { Data: null, GrainStorage: null, AllowInMemory: false, IsLaboratory: false };
        if (hasDefaultData)
        {
            options.Data = wishes.DefaultData;
        }

        // Providers in code may keep a cluster in memory, as tests do.
        bool isClustered = configuration.GetSection(SettingNames.OrleansClustering).Exists() && (ownsSection || options.Data is not null);
        RaftSiloSettings settings = RaftSiloSettings.Make(options, keys, errors, hasDefaults ? null : new OwnClustering(isClustered, wishes.Founders));
        return errors.Count > 0
            ? new SiloPlan(wishes) { Errors = errors }
            : new SiloPlan(wishes)
            {
                Options = options,
                Settings = settings,
                HasDefaults = hasDefaults,
                HasDefaultData = hasDefaultData,
                Warnings = warnings,
            };
    }
}
