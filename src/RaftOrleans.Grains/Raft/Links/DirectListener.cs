using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Takes the connections of a <see cref="DirectDialer"/> from the silo port and sends on them. It leaves all others to Orleans.</summary>
internal sealed class DirectListener(ILocalSiloDetails self, ISiloStatusOracle silos, SiloLinks links, [Clock] TimeProvider time)
{
    private const int MaxHelloBytes = 4 << 10;

    private static readonly TimeSpan DrainFor = TimeSpan.FromSeconds(5);

    /// <summary>Runs behind the application's own middleware, so that its TLS protects these connections too.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<SiloConnectionOptions>>(new FirstMiddleware()));
        services.AddSingleton<DirectListener>().PostConfigure<SiloConnectionOptions>(static options => options.ConfigureSiloInboundConnection(TakeDirect));
    }

    /// <exception cref="InvalidDataException">The other end is no silo of this cluster.</exception>
    public async Task ServeAsync(ConnectionContext connection)
    {
        PipeReader input = connection.Transport.Input;
        if (await ReadHelloAsync(input) is not { } hello)
        {
            return;
        }

        SiloLink link = Admit(hello);
        PipeWriter output = OutputOf(connection);
        await output.WriteAsync(DirectRecords.Hello(""));
        DirectConnection direct = new(output);
        link.Route.Use(direct);

        // The other silo sends nothing more, so the read ends with the connection.
        Task ended = input.ReadAsync().AsTask();
        if (await Task.WhenAny(ended, link.IsDead ? Task.CompletedTask : direct.Closed) != ended)
        {
            // A silo that was only paused still reads what is on its way.
            await ended.EndsWithinAsync(DrainFor, time);
        }
        else if (direct.IsOpen)
        {
            // The other process has probably ended. Its followers and callers look for the next leader, instead of waiting for its silence.
            direct.Close();
            link.Doubt();
            link.AbandonCalls("has closed the connection");
        }

        direct.Close();
        connection.Abort();
        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static void TakeDirect(IConnectionBuilder builder) => builder.Use(next => async connection =>
    {
        PipeReader input = connection.Transport.Input;
        ReadResult first = await input.ReadAtLeastAsync(sizeof(int));
        bool isDirect = DirectRecords.PeekKind(first.Buffer) == DirectRecords.Kind.Hello;

        // Orleans would warn of a connection that ends after its handshake, as that of a starting silo does.
        bool hasEnded = first.IsCanceled || first.Buffer.IsEmpty;
        input.AdvanceTo(first.Buffer.Start);
        if (!hasEnded)
        {
            await (isDirect ? builder.ApplicationServices.GetRequiredService<DirectListener>().ServeAsync(connection) : next(connection));
        }
    });

    /// <summary>Orleans' transport sends on another thread. Where no middleware needs to see the bytes, the writer's own thread does it.</summary>
    private static PipeWriter OutputOf(ConnectionContext connection) =>
        ReferenceEquals(connection.Features.Get<BareTransport>()?.Pipe, connection.Transport) && QuickRetransmission.SocketOf(connection) is { } socket
            ? PipeWriter.Create(new NetworkStream(socket))
            : connection.Transport.Output;

    /// <returns>Null if the connection ends first.</returns>
    private static async Task<byte[]?> ReadHelloAsync(PipeReader input)
    {
        for (ReadResult read = default; read is { IsCanceled: false, IsCompleted: false };)
        {
            read = await input.ReadAsync();
            ReadOnlySequence<byte> rest = read.Buffer;
            byte[]? hello = DirectRecords.TryTake(ref rest, MaxHelloBytes, out _, out ReadOnlySequence<byte> content)
                ? content.ToArray()
                : null;
            input.AdvanceTo(rest.Start, rest.End);
            if (hello is not null)
            {
                return hello;
            }
        }

        return null;
    }

    private SiloLink Admit(byte[] hello)
    {
        string greeting = Encoding.UTF8.GetString(hello);
        SiloAddress dialer = SiloAddress.FromParsableString(greeting.Split('\n')[0]);
        return greeting == DirectRecords.Greeting(self.ClusterId, dialer, self.SiloAddress) && !silos.IsDeadSilo(dialer)
            ? links.To(dialer)
            : throw new InvalidDataException("a direct connection is meant for another silo or cluster, or comes from a dead silo");
    }

    /// <summary>Notes the <see cref="BareTransport"/> of each connection, and changes nothing.</summary>
    internal sealed class FirstMiddleware : IConfigureOptions<SiloConnectionOptions>
    {
        public void Configure(SiloConnectionOptions options) => options.ConfigureSiloInboundConnection(static builder => builder.Use(static next => connection =>
        {
            connection.Features.Set(new BareTransport(connection.Transport));
            return next(connection);
        }));
    }

    /// <summary>The transport of a connection before any middleware.</summary>
    private sealed record BareTransport(IDuplexPipe Pipe);
}
