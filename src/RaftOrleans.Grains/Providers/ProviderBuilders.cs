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
}

internal sealed class GrainStorageBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.PrepareForProvider();
        builder.AddRaftGrainStorage(name!, configurationSection.Bind);
    }
}

internal sealed class RemindersBuilder : IProviderBuilder<ISiloBuilder>
{
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        builder.PrepareForProvider();
        builder.UseRaftReminders(configurationSection.Bind);
    }
}

internal sealed class GrainDirectoryBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <remarks>Orleans' name for the default directory is in small letters, other than that of the default storage.</remarks>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        const string all = GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY;
        builder.PrepareForProvider();
        builder.AddRaftGrainDirectory(all.Equals(name, StringComparison.OrdinalIgnoreCase) ? all : name!, configurationSection.Bind);
    }
}
