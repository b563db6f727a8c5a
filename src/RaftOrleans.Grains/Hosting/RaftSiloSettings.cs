using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The settings of a silo, checked and with all defaults.</summary>
/// <param name="Address">The address for other silos; null where Orleans finds it.</param>
/// <param name="IsClustered">Whether there are other silos.</param>
internal sealed record RaftSiloSettings(string Name, IPAddress? Address, int Port, int GatewayPort, bool IsClustered)
{
    public const string Section = "Raft";
    public const string OrleansClustering = "Orleans:Clustering";
    private const int DefaultPort = 11_111;
    private const int DefaultGatewayPort = 30_000;
    private const int LastPort = 65_535;

    /// <summary>Reads the options, with those of the section <c>Orleans</c> where this one is silent.</summary>
    /// <param name="errors">Gets a line for each value that is no number and each unknown key.</param>
    public static RaftSiloOptions ReadOptions(IConfiguration configuration, List<string> errors)
    {
        IConfigurationSection section = configuration.GetSection(Section);
        string[] known = [.. typeof(RaftSiloOptions).GetProperties().Select(static property => property.Name)];
        errors.AddRange(section.GetChildren()
            .Where(child => !known.Contains(child.Key, StringComparer.OrdinalIgnoreCase))
            .Select(child => $"{child.Path} is no setting, allowed are {string.Join(", ", known)}"));
        RaftSiloOptions options = new()
        {
            Name = section[nameof(Name)] ?? configuration["Orleans:Name"],
            Data = section[nameof(RaftSiloOptions.Data)],
            Address = section[nameof(Address)] ?? configuration["Orleans:Endpoints:AdvertisedIPAddress"],
            Port = Number(nameof(Port)) ?? Number("Orleans:Endpoints:SiloPort"),
            GatewayPort = Number(nameof(GatewayPort)) ?? Number("Orleans:Endpoints:GatewayPort"),
            Silos = Number(nameof(RaftSiloOptions.Silos)),
            Cluster = section[nameof(RaftSiloOptions.Cluster)],
            Members = [.. section.GetSection(nameof(RaftSiloOptions.Members)).GetChildren().Select(static member => member.Value ?? "")],
            Self = section[nameof(RaftSiloOptions.Self)],
            Secret = section[nameof(RaftSiloOptions.Secret)],
            AllowFaults = Read<bool>(FaultGate.Setting, static text => bool.TryParse(text, out bool allows) ? allows : null, "true or false"),
        };

        IConfigurationSection clustering = configuration.GetSection(OrleansClustering);
        if (options.Members.Count == 0 && RaftClustering.Type.Equals(clustering["ProviderType"], StringComparison.OrdinalIgnoreCase))
        {
            RaftClusteringOptions founders = new();
            RaftClustering.Read(clustering, founders);
            (options.Members, options.Self, options.Secret) = (founders.Members, options.Self ?? founders.Self, options.Secret ?? founders.Secret);
        }

        options.LostAfter = Read<TimeSpan>(
            $"{Section}:{nameof(options.LostAfter)}",
            static text => TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time) ? time : null,
            "a time as hours:minutes:seconds, such as 00:00:05") ?? options.LostAfter;
        return options;

        int? Number(string key) => Read<int>(
            key.Contains(':', StringComparison.Ordinal) ? key : $"{Section}:{key}",
            static text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null,
            "a whole number");

        T? Read<T>(string path, Func<string, T?> parse, string allowed)
            where T : struct
        {
            if (configuration[path] is not { Length: > 0 } text)
            {
                return null;
            }

            T? value = parse(text);
            if (value is null)
            {
                errors.Add($"{path} is '{text}', allowed is {allowed}");
            }

            return value;
        }
    }

    /// <summary>Checks the options together and chooses what they leave open.</summary>
    /// <param name="errors">Gets a line for each error: the key, its value, what is allowed.</param>
    /// <param name="own">Null if these settings choose the clustering.</param>
    public static RaftSiloSettings Make(RaftSiloOptions options, IConfiguration configuration, List<string> errors, OwnClustering? own = null)
    {
        FounderAddress[] members = [.. options.Members.Select(member => ParseMember(KeyOf(nameof(options.Members), member), member, errors)).OfType<FounderAddress>()];
        FounderAddress? self = options.Self is { } named and not FoundingMembers.NoFounder ? ParseMember(KeyOf(nameof(options.Self), named), named, errors) : null;
        bool hasNeighbours = self is not null && members.Count(member => member.Host == self.Host) > 1;
        bool isClustered = own?.IsConfigured
            ?? (members.Length > 0 || options.Cluster is not null || configuration.GetSection(OrleansClustering).GetChildren().Any());
        IPAddress? address = AddressOf(options, self, members, isClustered || own is not null, errors);
        int port = options.Port ?? (hasNeighbours ? self!.Port + 100 : DefaultPort);
        int gatewayPort = options.GatewayPort ?? (hasNeighbours ? self!.Port + 200 : DefaultGatewayPort);

        Require(options.Name is null or { Length: > 0 and <= 100 }, nameof(Name), options.Name, "1 to 100 characters");
        Require(port is > 0 and <= LastPort, nameof(Port), port, "1 to 65535");
        Require(gatewayPort is >= 0 and <= LastPort, nameof(GatewayPort), gatewayPort, "1 to 65535, 0 for none");
        Require(port != gatewayPort && port != self?.Port, nameof(Port), port, "a port that neither the gateway nor the member has");
        Require(options.Silos is null or (>= 1 and <= 1_000), nameof(options.Silos), options.Silos, "1 to 1000");
        Require(
            options.LostAfter >= TimeSpan.FromSeconds(1) && options.LostAfter <= TimeSpan.FromMinutes(5), nameof(options.LostAfter), options.LostAfter,
            "00:00:01 to 00:05:00");
        Require(members.Length == 0 || options.Cluster is null, nameof(options.Cluster), options.Cluster, "either a directory or Members, not both");
        Require(
            self is null || members.Contains(self), nameof(options.Self), options.Self, $"one of the members {string.Join(", ", options.Members)}");
        Require(
            options.Self is not null || members.DistinctBy(static member => member.Host).Count() == members.Length,
            nameof(options.Self), options.Self, "the own member where several of them have the same host");
        Require(
            options.Data is { Length: > 0 } || (options.Data is null && !isClustered), nameof(options.Data), options.Data,
            "the directory for the disks of the silo's nodes; only a lone silo can keep them in memory");
        bool isShared = hasNeighbours || (isClustered && address is not null && IPAddress.IsLoopback(address));
        return new RaftSiloSettings(
            options.Name ?? (isShared ? FormattableString.Invariant($"{Environment.MachineName}-{port}") : Environment.MachineName),
            address, port, gatewayPort, isClustered);

        // Members may stand in Orleans' section, too.
        string KeyOf(string name, string value) =>
            $"{(configuration.GetSection($"{OrleansClustering}:{name}").AsEnumerable().Any(setting => setting.Value == value) ? OrleansClustering : Section)}:{name}";

        void Require(bool holds, string key, object? value, string allowed)
        {
            if (!holds)
            {
                errors.Add(FormattableString.Invariant($"{Section}:{key} is {(value is null ? "not set" : $"'{value}'")}, allowed is {allowed}"));
            }
        }
    }

    private static FounderAddress? ParseMember(string key, string text, List<string> errors)
    {
        FounderAddress? member = FounderAddress.TryParse(text);
        if (member is null)
        {
            errors.Add($"{key} has '{text}', allowed is host:port with a port from 1 to {LastPort}");
        }

        return member;
    }

    /// <summary>The address of this silo: that of its settings, of its member, or loopback where it is alone.</summary>
    private static IPAddress? AddressOf(
        RaftSiloOptions options, FounderAddress? self, FounderAddress[] members, bool isClustered, List<string> errors)
    {
        if (options.Address is { } text)
        {
            bool isAddress = IPAddress.TryParse(text, out IPAddress? address);
            if (!isAddress || (!isClustered && !IPAddress.IsLoopback(address!)))
            {
                errors.Add(isAddress
                    ? $"{Section}:{nameof(Address)} is '{text}', and the silo is alone; allowed is a loopback address, because whoever reaches its ports"
                        + $" can do everything; {nameof(options.Members)} or {nameof(options.Cluster)} name the other silos"
                    : $"{Section}:{nameof(Address)} is '{text}', allowed is an IP address");
            }

            return address;
        }

        if (members.Length == 0)
        {
            return IPAddress.Loopback;
        }

        return self is not null
            ? Resolve(self.Host, errors)
            : members.Where(static member => !member.IsName).Select(static member => member.FindLocal())
                .FirstOrDefault(static address => address is not null);
    }

    private static IPAddress? Resolve(string host, List<string> errors)
    {
        try
        {
            IPAddress[] found = Dns.GetHostAddresses(host);
            return Array.Find(found, static address => address.AddressFamily == AddressFamily.InterNetwork) ?? found[0];
        }
        catch (SocketException unknown)
        {
            errors.Add($"{Section}:{nameof(RaftSiloOptions.Self)} has the host '{host}', which has no address: {unknown.Message}");
            return null;
        }
    }
}
