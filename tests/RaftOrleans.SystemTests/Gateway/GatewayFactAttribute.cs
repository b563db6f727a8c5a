using System.Net.Sockets;

namespace RaftOrleans.SystemTests;

/// <summary>A test of <c>--gateway</c>, for which the console serves its API on a Unix domain socket. Windows has these since version 10.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class GatewayFactAttribute : FactAttribute
{
    public GatewayFactAttribute() => Skip = Socket.OSSupportsUnixDomainSockets ? null : "this system has no Unix domain sockets";
}
