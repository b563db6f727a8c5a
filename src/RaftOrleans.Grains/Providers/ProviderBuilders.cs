using System.Globalization;
using Microsoft.Extensions.Configuration;
using Orleans.GrainDirectory;
using Orleans.Providers;
using RaftOrleans.Grains;

[assembly: RegisterProvider(ProviderBuilders.Type, "GrainStorage", "Silo", typeof(GrainStorageBuilder))]
[assembly: RegisterProvider(ProviderBuilders.Type, "GrainDirectory", "Silo", typeof(GrainDirectoryBuilder))]
[assembly: RegisterProvider(ProviderBuilders.Type, "Reminders", "Silo", typeof(RemindersBuilder))]

namespace RaftOrleans.Grains;

/// <summary>Adds the providers that the section <c>Orleans</c> names. Their other keys are the options.</summary>
internal static class ProviderBuilders
{
    /// <summary>The value of <c>ProviderType</c>.</summary>
    public const string Type = "Raft";

    /// <summary>Rewrites times such as <c>5s</c> to the only form that .NET binds.</summary>
    public static IConfiguration WithTimes(this IConfigurationSection section) => new ConfigurationBuilder()
        .AddInMemoryCollection(section.AsEnumerable(makePathsRelative: true).Select(static setting => DurationText.TryParse(setting.Value, out TimeSpan time)
            ? new(setting.Key, time.ToString("c", CultureInfo.InvariantCulture))
            : setting))
        .Build();
}

internal sealed class GrainStorageBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.PrepareForProvider();
        builder.AddRaftGrainStorage(name!, configurationSection.WithTimes().Bind);
    }
}

internal sealed class RemindersBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.PrepareForProvider();
        builder.UseRaftReminders(configurationSection.WithTimes().Bind);
    }
}

internal sealed class GrainDirectoryBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <remarks>Orleans' name for the default directory is in small letters, other than that of the default storage.</remarks>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        const string all = GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY;
        builder.PrepareForProvider();
        builder.AddRaftGrainDirectory(all.Equals(name, StringComparison.OrdinalIgnoreCase) ? all : name!, configurationSection.WithTimes().Bind);
    }
}
