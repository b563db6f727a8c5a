using System.Net;

namespace RaftOrleans.Grains;

/// <summary>Chooses the address of a seat for a silo whose settings name none.</summary>
internal static class SeatAddresses
{
    /// <summary>Members that share a machine have their silo and gateway ports 100 and 200 above their own, so this one is free there.</summary>
    private const int AboveSiloPort = 300;

    private const int MaxPortsTried = 20;

    /// <summary>The addresses to try, the best first.</summary>
    /// <param name="members">Must have a <see cref="FoundingMembers.SiloAddress"/>.</param>
    /// <param name="earlier">The address that the silo's seat has had; null for a new seat.</param>
    /// <param name="seats">The addresses of all seats. A founder that is down must find its port free when it returns.</param>
    public static async Task<IReadOnlyList<FounderAddress>> ChooseAsync(
        FoundingMembers members, FounderAddress? earlier, IEnumerable<FounderAddress> seats, CancellationToken cancellation)
    {
        MachineNetwork network = members.Network;
        if (earlier is not null)
        {
            bool isHere = earlier.IsName || network.IsLocal(IPAddress.Parse(earlier.Host));
            return [isHere ? earlier : earlier with { Host = $"{members.SiloAddress}" }];
        }

        FounderAddress[] known = [.. members.Addresses.Union(seats)];
        IPAddress[][] hosts = await network.ResolveAsync(known, cancellation);
        int[] taken = [.. known.Where((_, place) => Array.Exists(hosts[place], network.IsLocal)).Select(static address => address.Port)];
        int first = members.SiloPort + AboveSiloPort + MaxPortsTried <= IPEndPoint.MaxPort
            ? members.SiloPort + AboveSiloPort
            : members.SiloPort - AboveSiloPort;
        IEnumerable<int> ports = Enumerable.Range(first, MaxPortsTried);
        bool sharesMachine = taken.Length > 0 || IPAddress.IsLoopback(members.SiloAddress!);
        string host = await FindNameAsync(members, cancellation) ?? $"{members.SiloAddress}";
        return [.. (sharesMachine ? ports : ports.Prepend(members.Addresses[0].Port)).Except(taken).Select(port => new FounderAddress(host, port))];
    }

    /// <summary>Finds <c>shop-3.shop</c> beside the member <c>shop-0.shop</c>. A name outlasts the addresses of a container.</summary>
    private static async Task<string?> FindNameAsync(FoundingMembers members, CancellationToken cancellation)
    {
        FounderAddress member = members.Addresses[0];
        int dot = member.Host.IndexOf('.', StringComparison.Ordinal);
        if (!member.IsName || dot < 0 || FounderAddress.TryParse($"{members.Network.MachineName}{member.ToString()[dot..]}") is not { } own)
        {
            return null;
        }

        return Array.IndexOf(await members.Network.ResolveAsync(own, cancellation), members.SiloAddress) >= 0 ? own.Host : null;
    }
}
