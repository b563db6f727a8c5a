using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Grains.Tests.Founders;

/// <summary>A machine whose names the test sets. It has loopback and <see cref="Own"/>, and asks no real name server.</summary>
internal sealed class TestNetwork : MachineNetwork
{
    private readonly ConcurrentDictionary<string, IPAddress> _names = new(StringComparer.Ordinal);

    /// <param name="names">Pairs such as <c>a=192.0.2.1</c>, with spaces between them.</param>
    public TestNetwork(string names = "")
    {
        foreach (string[] pair in names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static pair => pair.Split('=')))
        {
            Name(pair[0], IPAddress.Parse(pair[1]));
        }
    }

    /// <summary>The address from which it reaches other machines.</summary>
    public IPAddress Own { get; init; } = IPAddress.Loopback;

    public override string MachineName => "shop-3";

    public void Name(string name, IPAddress address) => _names[name] = address;

    public override bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address) || address.Equals(Own);

    public override IPAddress? SourceFor(IPAddress remote) => Own;

    protected override Task<IPAddress[]> LookUpAsync(string name, CancellationToken cancellation) => _names.TryGetValue(name, out IPAddress? address)
        ? Task.FromResult<IPAddress[]>([address])
        : Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound));
}
