namespace RaftOrleans.Silo;

/// <summary>Keys that messages, options of the command line or other files name.</summary>
internal static class SettingKeys
{
    public const string World = "World";
    public const string NodePorts = "NodePorts";
    public const string Node = "Node";
    public const string Variants = "Variants";
    public const string Variant = "Variant";
    public const string Seed = "Seed";
    public const string Address = "Http:Address";
    public const string Port = "Http:Port";
    public const string Token = "Http:Token";
    public const string StorageProvider = "Storage:Provider";
    public const string StoragePath = "Storage:Path";
    public const string Follow = "Logs:Follow";
    public const string Groups = "Groups";
    public const string Placement = "Cluster:Placement";
    public const string Silos = "Cluster:Silos";

    /// <summary>The section that Orleans reads.</summary>
    public const string Orleans = "Orleans";

    public const string Clustering = "Orleans:Clustering";
    public const string SiloName = "Orleans:Name";
    public const string ServiceId = "Orleans:ServiceId";
    public const string SiloAddress = "Orleans:Endpoints:AdvertisedIPAddress";
    public const string SiloPort = "Orleans:Endpoints:SiloPort";
    public const string GatewayPort = "Orleans:Endpoints:GatewayPort";

    public const string Data = "Raft:Data";
    public const string Members = "Raft:Members";
    public const string SharedDirectory = "Raft:Cluster";
    public const string LostAfter = "Raft:LostAfter";

    /// <summary>The section of connection strings that the section Orleans may name.</summary>
    public const string ConnectionStrings = "ConnectionStrings";

    /// <summary>The section that the logging of .NET reads.</summary>
    public const string Logging = "Logging";

    public const string LogLevels = "Logging:LogLevel";

    public static IReadOnlyList<string> TopLevel { get; } = [World, NodePorts, Seed, Node, Variants, Variant];

    /// <summary>The keys of the library that mean the same as a key of the host.</summary>
    public static IReadOnlyDictionary<string, string> Synonyms { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
    {
        ["Raft:Name"] = SiloName,
        [Data] = StoragePath,
        ["Raft:Address"] = SiloAddress,
        ["Raft:Port"] = SiloPort,
        ["Raft:GatewayPort"] = GatewayPort,
        ["Raft:Silos"] = Silos,
    };
}
