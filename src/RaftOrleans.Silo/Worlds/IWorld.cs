namespace RaftOrleans.Silo;

/// <summary>A world that the host can start.</summary>
internal interface IWorld
{
    string Name { get; }

    /// <summary>Ports on which the world listens, besides those of the API.</summary>
    IReadOnlyList<HostPort> Ports => [];

    /// <summary>Adds the world to the host, and its <see cref="ILab"/> as a service. The world starts and stops with the host.</summary>
    void Configure(WebApplicationBuilder builder);
}

internal static class WorldChooser
{
    /// <summary>Chooses the world that the settings ask for, and gives the reason in a few words.</summary>
    public static (IWorld World, string Why) Choose(SiloSettings settings) => settings.World switch
    {
        WorldKind.Simulated => (new SimulatedWorld(settings), "as the settings say"),
        WorldKind.Orleans => (new SiloWorld(settings), "as the settings say"),
        _ => (new SiloWorld(settings), "the default; use --world simulated for the simulator"),
    };
}
