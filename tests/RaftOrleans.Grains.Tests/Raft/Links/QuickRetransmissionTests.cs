using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class QuickRetransmissionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_sockets_of_a_silo_retry_every_second_or_more_often()
    {
        int[] ports = TestPorts.Take(2);
        TaskCompletionSource<Socket?> accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection([new("Raft:Port", $"{ports[0]}"), new("Raft:GatewayPort", $"{ports[1]}")]);
        builder.AddRaftSilo(static silo => silo.AllowInMemory = true);
        builder.Services.Configure<SiloConnectionOptions>(options => options.ConfigureGatewayInboundConnection(
            connections => connections.Use(next => connection =>
            {
                accepted.TrySetResult(QuickRetransmission.SocketOf(connection));
                return next(connection);
            })));
        builder.Logging.ClearProviders();
        using IHost host = builder.Build();
        await host.StartAsync();
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, ports[1]);

        Socket socket = Assert.IsType<Socket>(await accepted.Task.WaitAsync(Patience));

        if (OperatingSystem.IsLinux())
        {
            Assert.True(
                Read(socket, QuickRetransmission.LongestPause) == QuickRetransmission.LeastMilliseconds
                || Read(socket, QuickRetransmission.ConstantPauses) == 1);

            // Otherwise the short pauses would end the connection after 15 s, and with it Orleans' patience.
            bool hasShortPauses = Read(socket, QuickRetransmission.LongestPause) == QuickRetransmission.LeastMilliseconds;
            Assert.Equal(hasShortPauses ? 924_600 : 0, Read(socket, QuickRetransmission.UserTimeout));
        }

        await host.StopAsync();
    }

    private static int Read(Socket socket, int option)
    {
        byte[] value = new byte[sizeof(int)];
        try
        {
            return socket.GetRawSocketOption(QuickRetransmission.TcpLevel, option, value) == value.Length ? BitConverter.ToInt32(value) : 0;
        }
        catch (SocketException)
        {
            // Older systems do not know it.
            return 0;
        }
    }
}
