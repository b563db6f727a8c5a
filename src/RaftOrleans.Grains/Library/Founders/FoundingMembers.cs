using System.Net;

namespace RaftOrleans.Grains;

/// <summary>The founders of a cluster as this process knows them from its settings.</summary>
/// <param name="Addresses">Where they listen, <c>n1</c> first. Once a seat has moved, they are only where a process asks first.</param>
/// <param name="Self">The position of this silo among them, 1 or more; 0 if it has none.</param>
internal sealed record FoundingMembers(IReadOnlyList<FounderAddress> Addresses, int Self, SharedSecret Secret, TimeProvider Time)
{
    /// <summary>The value of <see cref="RaftClusteringOptions.Self"/> for silos that are no founders.</summary>
    public const string NoFounder = "none";

    public static readonly TimeSpan ResolveAgainAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>Each silo uses the list of silos every few seconds, so the group must fall asleep soon to sleep at all.</summary>
    public static readonly TimeSpan SleepAfter = TimeSpan.FromMilliseconds(50);

    private const int MaxMembers = 9;
    private const int MinSecret = SharedSecret.MinLength;

    /// <summary>How the nodes behave. A lost leader must be replaced before the others want to write that its silo is dead.</summary>
    public RaftOptions Options { get; init; } = LibraryDefaults.Options with { SleepAfter = SleepAfter };

    /// <summary>How long a question may take. Orleans tries again, and must not hang where a silo is cut off.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Null in a process without nodes.</summary>
    public SiloLoad? Load { get; init; }

    public MachineNetwork Network { get; private init; } = MachineNetwork.Real;

    /// <summary>Where the user has written the settings.</summary>
    public string Section { get; private init; } = SettingNames.OrleansClustering;

    /// <summary>The address of this silo for other silos; null in a client.</summary>
    public IPAddress? SiloAddress { get; init; }

    /// <summary>The port of this silo for other silos.</summary>
    public int SiloPort { get; init; }

    /// <summary>Null in a client.</summary>
    public string? SiloName { get; init; }

    /// <inheritdoc cref="IFounderProcess.ForbidsFounding"/>
    public bool ForbidsFounding { get; init; }

    /// <summary>The address that the settings give a seat that this silo takes; null to choose one.</summary>
    public FounderAddress? Seat { get; private init; }

    /// <summary>Where the settings let this silo's member listen; port 0 stands for the member's own. Null to listen where it is reached.</summary>
    public IPEndPoint? Listen { get; private init; }

    /// <summary>Whether other machines may reach a seat, which needs a secret.</summary>
    public bool HasSecret { get; private init; }

    /// <summary>The record in this silo's files at its start; null if it has none.</summary>
    public FoundingRecord? Record { get; private init; }

    /// <summary>The table in this silo's files at its start.</summary>
    public SeatTable Seats { get; private init; } = SeatTable.Empty;

    /// <summary>Whether this silo is no founder so far, but a name may still come to resolve to its machine.</summary>
    public bool MayBeFounder { get; private init; }

    /// <summary>Reads and checks the settings.</summary>
    /// <param name="isSilo">Whether this process can be a founder.</param>
    /// <param name="files">The files of the silo; null if it has none.</param>
    /// <exception cref="OrleansConfigurationException">One is wrong.</exception>
    public static FoundingMembers Of(RaftClusteringOptions options, bool isSilo, TimeProvider time, MachineNetwork? network = null, WriteAheadLog? files = null)
    {
        string section = options.Section;
        if (options.Members.Count is 0 or > MaxMembers)
        {
            throw Wrong(
                section, nameof(options.Members),
                $"has {options.Members.Count} founding silos; it must have 1 to {MaxMembers}, usually 3 or 5");
        }

        List<FounderAddress> addresses = [.. options.Members.Select(text => Parse(text, section, nameof(options.Members)))];
        if (addresses.GroupBy(static address => address).FirstOrDefault(static same => same.Count() > 1) is { } twice)
        {
            throw Wrong(section, nameof(options.Members), $"names {twice.Key} twice");
        }

        FounderAddress? seat = isSilo && options.Seat is { Length: > 0 } own ? Parse(own, section, nameof(options.Seat)) : null;
        (FoundingRecord? record, SeatTable seats) = new FounderFiles(isSilo ? files : null).Read();
        FoundingMembers members = new(addresses, 0, SecretOf(seat is null ? addresses : [.. addresses, seat], options), time)
        {
            Network = network ?? MachineNetwork.Real,
            Section = section,
            Seat = seat,
            Listen = isSilo ? ListenOf(options) : null,
            HasSecret = options.Secret is { Length: > 0 },
            Record = record,
            Seats = seats,
        };
        if (!isSilo || options.Self is NoFounder)
        {
            return members;
        }

        if (options.Self is { Length: > 0 } named)
        {
            int place = addresses.IndexOf(Parse(named, section, nameof(options.Self)));
            return place >= 0
                ? members with { Self = place + 1 }
                : throw Wrong(
                    section, nameof(options.Self), $"is '{named}'; it must be '{NoFounder}' or one of {string.Join(", ", addresses)}");
        }

        int recorded = record is null ? 0
            : seats.IsEmpty ? record.Number
            : addresses.FindIndex(address => address.ToString() == record.AddressIn(seats)) + 1;
        int self = members.FindSelf(recorded);
        return members with { Self = self, MayBeFounder = self == 0 && addresses.Exists(static address => address.IsName) };
    }

    /// <exception cref="OrleansConfigurationException">The setting is malformed, or would open a port without a secret.</exception>
    public static IPEndPoint? ListenOf(RaftClusteringOptions options) =>
        options.Listen?.Trim() is not { Length: > 0 } text ? null
        : !IPEndPoint.TryParse(text, out IPEndPoint? listen) || text.All(char.IsAsciiDigit)
            ? throw Wrong(
                options.Section, nameof(options.Listen),
                $"is '{text}'; it must be an IP address with or without a port, as 0.0.0.0 or 0.0.0.0:11110")
        : !IPAddress.IsLoopback(listen.Address) && options.Secret is not { Length: > 0 }
            ? throw Wrong(options.Section, nameof(options.Secret), $"is missing, and other machines can reach {text}: set at least {MinSecret} characters")
        : listen;

    /// <returns>The numbers of the founders whose hosts resolve to this machine now.</returns>
    public async Task<int[]> FindNamesHereAsync(CancellationToken cancellation) =>
        NumbersOf(await Network.ResolveAsync(Addresses, cancellation).ConfigureAwait(false), Network.IsLocal);

    /// <summary>Checks the record of a founder against its position, which counts until a seat has moved.</summary>
    /// <exception cref="OrleansConfigurationException">The members are not those with which the cluster was founded.</exception>
    public void RequireFit(FoundingRecord? record)
    {
        if (record is not null && Self > 0 && Seats.IsEmpty && (record.Number != Self || record.Logs.Count > Addresses.Count))
        {
            throw Wrong(
                Section,
                nameof(RaftClusteringOptions.Members),
                $"has this silo as number {Self} of {Addresses.Count}, and it has the disk of number {record.Number} of {record.Logs.Count}:"
                + " addresses can change and new ones can be added at the end, but the others keep their places. If the list is right, Raft:Data is the"
                + $" directory of founding silo number {record.Number}");
        }
    }

    private static int[] NumbersOf(IPAddress[][] hosts, Func<IPAddress, bool> matches) =>
        [.. Enumerable.Range(1, hosts.Length).Where(number => hosts[number - 1].Any(matches))];

    /// <summary>Trusts the files of a founder more than a name, which may be unknown yet or have an old address.</summary>
    /// <param name="recorded">The position that the files give this silo; 0 for none.</param>
    private int FindSelf(int recorded)
    {
        if (Addresses.ElementAtOrDefault(recorded - 1) is { IsName: true })
        {
            return recorded;
        }

        IPAddress[][] hosts = Network.ResolveAsync(Addresses, CancellationToken.None).GetAwaiter().GetResult();
        int[] here = NumbersOf(hosts, Network.IsLocal);
        if (here.Length <= 1 || here.Contains(recorded))
        {
            return here.Length > 1 ? recorded : here.FirstOrDefault();
        }

        // An old address of a name goes away. Loopback and IP addresses stay, so waiting would not help.
        int[] loopback = NumbersOf(hosts, IPAddress.IsLoopback);
        return here.Count(number => !Addresses[number - 1].IsName || loopback.Contains(number)) <= 1 ? 0 : throw Wrong(
            Section,
            nameof(RaftClusteringOptions.Self),
            $"is missing, and this machine has the addresses of {string.Join(" and ", here.Select(number => Addresses[number - 1]))}:"
            + $" name the one that this silo is, or '{NoFounder}'");
    }

    private static SharedSecret SecretOf(List<FounderAddress> addresses, RaftClusteringOptions options)
    {
        if (options.Secret is not { Length: > 0 } secret)
        {
            return addresses.Find(static address => !address.IsLoopback) is { } open
                ? throw Wrong(
                    options.Section,
                    nameof(options.Secret),
                    $"is missing, and other machines can reach {open}: set at least {MinSecret} characters, the same for all silos and clients")
                : new SharedSecret("");
        }

        return secret.Length >= MinSecret
            ? new SharedSecret(secret)
            : throw Wrong(
                options.Section, nameof(options.Secret), $"has {Plural.Of(secret.Length, "character")}; it must have {MinSecret} or more");
    }

    private static FounderAddress Parse(string text, string section, string setting) =>
        FounderAddress.TryParse(text) ?? throw Wrong(section, setting, $"has '{text}'; each must be address:port, as 10.0.0.1:11110");

    private static OrleansConfigurationException Wrong(string section, string setting, string what) => new($"{section}:{setting} {what}");
}
