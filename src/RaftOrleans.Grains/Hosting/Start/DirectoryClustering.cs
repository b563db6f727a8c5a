using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Providers;

[assembly: RegisterProvider(DirectoryClustering.Type, "Clustering", "Silo", typeof(DirectoryClustering))]

namespace RaftOrleans.Grains;

/// <summary>Lets silos find each other by a directory that they share, where the section <c>Orleans:Clustering</c> says so.</summary>
internal sealed class DirectoryClustering : IProviderBuilder<ISiloBuilder>
{
    public const string Type = "Directory";

    /// <summary>The key of the directory in the provider's section.</summary>
    public const string PathKey = "Path";

    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        string path = configurationSection[PathKey]
            ?? throw new InvalidOperationException($"{configurationSection.Path} has no {PathKey}: the directory that all silos share");
        SiloStart.Wish(builder, wishes => wishes with { SharedDirectory = path });
    }

    public static void AddTo(ISiloBuilder builder, string path)
    {
        AskedProvider asked = AskedProvider.Clustering("a shared directory").AddTo(builder.Services);
        EndedSilos.AddTo(builder.Services);

        // A cluster has a directory of its own in there, so that several clusters do not meet.
        builder.Services.AddSingleton(services => new SharedDocuments(
            Path.Combine(path, Uri.EscapeDataString(services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId))));
        builder.Services.AddSingleton<IMembershipTable>(services => asked.Created(new DocumentMembershipTable(
            services.GetRequiredService<SharedDocuments>(), services.GetRequiredService<IOptions<ClusterOptions>>())
        {
            Joining = services.GetRequiredService<JoiningSilos>(),
        }));
    }
}
