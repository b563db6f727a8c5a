using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Connections.Security;

namespace RaftOrleans.Grains;

/// <summary>The listening end of the handshake on the silo port and the gateway port: the greeting, TLS, and the proof of the secret.</summary>
internal sealed class PortListener(PortSecret secret, RejectionLog log, [Clock] TimeProvider time)
{
    private const string CallerHasNone = $"it does not use the secret; a silo or client needs {PortProtection.SecretSetting}"
        + $" without {PortProtection.Setting}=false, and the console needs RAFT_SECRET";

    private const string ListenerHasNone = "it uses the secret, but the ports of this silo are open";

    private readonly X509Certificate2? _certificate = secret.Value is null ? null : SharedSecret.NewCertificate(time).TargetCertificate;

    public static void AddTo(IConnectionBuilder builder) => builder.ApplicationServices.GetRequiredService<PortListener>().Use(builder);

    private void Use(IConnectionBuilder builder)
    {
        if (secret.Value is not { } shared)
        {
            builder.Use(next => connection => PassUnprotectedAsync(connection, next));
            return;
        }

        builder.Use(next => connection => ContinueIfAsync(connection, GreetAsync, next));
        builder.UseServerTls(new TlsOptions
        {
            LocalCertificate = _certificate,
            RemoteCertificateMode = RemoteCertificateMode.NoCertificate,
            HandshakeTimeout = PortGreeting.Timeout,
            OnAuthenticateAsServer = static (_, tls) => ((SslServerAuthenticationOptions)tls.SslServerAuthenticationOptions).AllowTlsResume = false,
        });
        builder.Use(next => connection => ContinueIfAsync(connection, (transport, limit) => ProveAsync(shared, transport, limit), next));
    }

    private static async Task<bool> GreetAsync(IDuplexPipe transport, CancellationToken limit)
    {
        Opening opening = await PortGreeting.ReadAsync(transport.Input, limit);
        if (opening == Opening.Closed)
        {
            // Silos and load balancers probe ports in this way.
            return false;
        }

        await transport.Output.WriteAsync(PortGreeting.Protected, limit);
        return opening == Opening.Protected ? true : throw new AuthenticationException(CallerHasNone);
    }

    /// <summary>Lets the caller read the refusal and close first. Orleans would otherwise report the closed connection instead of its cause.</summary>
    private static async Task WaitForCloseAsync(PipeReader input, CancellationToken limit)
    {
        for (ReadResult read = default; read is { IsCanceled: false, IsCompleted: false }; input.AdvanceTo(read.Buffer.End))
        {
            read = await input.ReadAsync(limit);
        }
    }

    private async Task<bool> ProveAsync(SharedSecret shared, IDuplexPipe transport, CancellationToken limit)
    {
        await shared.ProveAsListenerAsync(transport.Input.AsStream(leaveOpen: true), transport.Output.AsStream(leaveOpen: true), _certificate!.RawData, limit);
        return true;
    }

    private async Task ContinueIfAsync(ConnectionContext connection, Func<IDuplexPipe, CancellationToken, Task<bool>> step, ConnectionDelegate next)
    {
        if (await PassesAsync(connection, step))
        {
            await next(connection);
        }
    }

    private async Task<bool> PassesAsync(ConnectionContext connection, Func<IDuplexPipe, CancellationToken, Task<bool>> step)
    {
        using CancellationTokenSource limit = new(PortGreeting.Timeout, time);
        try
        {
            return await step(connection.Transport, limit.Token);
        }
        catch (AuthenticationException refusal)
        {
            log.Rejected(connection.RemoteEndPoint, refusal.Message);
            await WaitForCloseAsync(connection.Transport.Input, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            log.Rejected(connection.RemoteEndPoint, "it did not prove the secret in time");
        }

        return false;
    }

    private async Task PassUnprotectedAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        Opening opening = await PortGreeting.ReadAsync(connection.Transport.Input, CancellationToken.None);
        if (opening == Opening.Other)
        {
            await next(connection);
        }
        else if (opening == Opening.Protected)
        {
            await PassesAsync(connection, static async (transport, limit) =>
            {
                await transport.Output.WriteAsync(PortGreeting.Unprotected, limit);
                throw new AuthenticationException(ListenerHasNone);
            });
        }
    }
}
