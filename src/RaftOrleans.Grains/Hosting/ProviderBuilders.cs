using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.GrainDirectory;
using Orleans.Providers;

[assembly: RegisterProvider(ProviderBuilders.Type, "GrainStorage", "Silo", typeof(GrainStorageBuilder))]
[assembly: RegisterProvider(ProviderBuilders.Type, "GrainDirectory", "Silo", typeof(GrainDirectoryBuilder))]
[assembly: RegisterProvider(ProviderBuilders.Type, "Reminders", "Silo", typeof(RemindersBuilder))]

namespace RaftOrleans.Grains;

/// <summary>Adds the providers that the section <c>Orleans</c> names. Their other keys are the options.</summary>
internal static class ProviderBuilders
{
    /// <summary>The value of <c>ProviderType</c>.</summary>
    public const string Type = "Raft";

    private const string Serializer = nameof(RaftGrainStorageOptions.GrainStorageSerializer);

    /// <summary>Records that the configuration names a provider, and notes its mistyped keys.</summary>
    /// <param name="name">The name of its options.</param>
    /// <param name="others">Its keys that are no options.</param>
    /// <returns>Sets the options of the provider.</returns>
    public static Action<TOptions> Read<TOptions>(ISiloBuilder silo, string name, IConfigurationSection section, params string[] others)
        where TOptions : class
    {
        SiloStart.Wish(silo, static wishes => wishes with { Provider = true, ConfiguredProvider = true }).LateWarnings.Add(_ =>
        [
            .. FindUnknown(section, typeof(TOptions), others),
            .. FindUnknown(section.GetSection(nameof(RaftProviderOptions.Raft)), typeof(RaftOptions)),
        ]);

        // The start then notices keys that a later source of configuration adds.
        silo.Services.Configure<TOptions>(name, Bind);
        return Bind;

        void Bind(TOptions options) => section.WithTimes().Bind(options);
    }

    /// <summary>One line for each key of a section that is no property of its options.</summary>
    public static IEnumerable<string> FindUnknown(IConfigurationSection section, Type options, params string[] others)
    {
        string[] known =
        [
            .. options.GetProperties().Where(static option => option is { CanWrite: true, Name: not Serializer })
                .Select(static option => option.Name),
            .. others,
        ];
        return section.GetChildren().ExceptBy([.. known, "ProviderType"], static key => key.Key, StringComparer.OrdinalIgnoreCase)
            .Where(static key => !IsOfAspire(key))
            .Select(key => $"{key.Path} is not a setting and has no effect; {AdviceFor(key.Key, known)}");
    }

    /// <summary>The paths of the sections that name a provider of this library.</summary>
    public static IEnumerable<string> FindIn(IConfiguration configuration) => configuration.GetSection("Orleans:GrainStorage").GetChildren()
        .Concat(configuration.GetSection("Orleans:GrainDirectory").GetChildren()).Append(configuration.GetSection("Orleans:Reminders"))
        .Where(static section => section["ProviderType"] == Type).Select(static section => section.Path);

    /// <summary>Aspire sets this key for every provider, also to nothing.</summary>
    private static bool IsOfAspire(IConfigurationSection key) =>
        key.Key.Equals("ServiceKey", StringComparison.OrdinalIgnoreCase) && string.IsNullOrEmpty(key.Value);

    /// <summary>The first cases are the keys of Orleans' own providers.</summary>
    private static string AdviceFor(string key, string[] known) => key.ToUpperInvariant() switch
    {
        "CONNECTIONSTRING" or "CONNECTIONNAME" or "SERVICEKEY" or "INVARIANT" or "TABLENAME" or "CONTAINERNAME" =>
            "Raft uses no database, and reads none of its data: remove the key, and name a directory in Raft:Data",
        "NUMSTORAGEGRAINS" => $"{nameof(RaftGrainStorageOptions.Groups)} says over how many groups the states are spread",
        "GRAINSTORAGESERIALIZER" => $"register the serializer as a keyed service, and name its key in {SerializerChoice.KeySetting}",
        _ => Spelling.Nearest(key, known) is { } meant ? $"did you mean {meant}?" : $"the settings are {string.Join(", ", known)}",
    };

    /// <summary>Rewrites times such as <c>5s</c> to the only form that .NET binds.</summary>
    private static IConfigurationRoot WithTimes(this IConfigurationSection section) => new ConfigurationBuilder()
        .AddInMemoryCollection(section.AsEnumerable(makePathsRelative: true)
            .Where(static setting => !setting.Key.StartsWith(Serializer, StringComparison.OrdinalIgnoreCase))
            .Select(static setting => DurationText.TryParse(setting.Value, out TimeSpan time)
                ? new(setting.Key, time.ToString("c", CultureInfo.InvariantCulture))
                : setting))
        .Build();
}

internal sealed class GrainStorageBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        IConfigurationSection key = configurationSection.GetSection(SerializerChoice.KeySetting);
        builder.AddRaftGrainStorage(name!, ProviderBuilders.Read<RaftGrainStorageOptions>(builder, name!, configurationSection, key.Key));
        builder.Services.AddOptions<RaftGrainStorageOptions>(name).Configure(options =>
        {
            // The key replaces a serializer that earlier options have set.
            options.SerializerKey = string.IsNullOrEmpty(key.Value) ? null : key.Value;
            options.GrainStorageSerializer = options.SerializerKey is null ? options.GrainStorageSerializer : null;
        });
    }
}

internal sealed class RemindersBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseRaftReminders(ProviderBuilders.Read<RaftProviderOptions>(builder, Options.DefaultName, configurationSection));
}

internal sealed class GrainDirectoryBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <remarks>Orleans' name for the default directory is in small letters, other than that of the default storage.</remarks>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        const string all = GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY;
        string directory = all.Equals(name, StringComparison.OrdinalIgnoreCase) ? all : name!;
        builder.AddRaftGrainDirectory(
            directory, ProviderBuilders.Read<RaftGrainDirectoryOptions>(builder, directory, configurationSection));
    }
}
