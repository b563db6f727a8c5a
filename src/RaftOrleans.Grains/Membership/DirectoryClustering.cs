using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;
using RaftOrleans.Grains;

[assembly: RegisterProvider(DirectoryClustering.Type, "Clustering", "Silo", typeof(DirectoryClustering))]

namespace RaftOrleans.Grains;

/// <summary>Lets silos find each other by a directory that they share, where the section <c>Orleans:Clustering</c> says so.</summary>
internal sealed class DirectoryClustering : IProviderBuilder<ISiloBuilder>
{
    public const string Type = "Directory";

    /// <summary>The key of the directory in the provider's section.</summary>
    public const string PathKey = "Path";

    /// <summary>
    /// Keeps the name of a cluster that an earlier version has created. Its providers named the cluster, and the list of groups is stored under
    /// that name.
    /// </summary>
    public static void KeepEarlierName(ISiloBuilder silo)
    {
        IConfigurationSection section = silo.Configuration.GetSection(RaftSiloSettings.OrleansClustering);
        if (Type.Equals(section["ProviderType"], StringComparison.OrdinalIgnoreCase) && section[PathKey] is { } path
            && Directory.Exists(Path.Combine(path, RaftSiloExtensions.ClusterName)))
        {
            silo.Services.NameCluster(silo.Configuration);
        }
    }

    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        string path = configurationSection[PathKey]
            ?? throw new InvalidOperationException($"{configurationSection.Path} has no {PathKey}: the directory that all silos share");

        builder.UseQuickMembership();
        EndedSilos.AddTo(builder.Services);

        // A cluster has a directory of its own in there, so that several clusters do not meet.
        builder.Services.AddSingleton(services => new SharedDocuments(
            Path.Combine(path, Uri.EscapeDataString(services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId))));
        builder.Services.AddSingleton<IMembershipTable>(services => new DocumentMembershipTable(
            services.GetRequiredService<SharedDocuments>(), services.GetRequiredService<IOptions<ClusterOptions>>()));
    }
}
