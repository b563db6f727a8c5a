using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Connections.Security;

namespace RaftOrleans.Grains;

/// <summary>The calling end of the handshake of <see cref="PortListener"/>. A refusal is an <see cref="AuthenticationException"/> that names the cause.</summary>
internal sealed class PortCaller(PortSecret secret, RejectionLog log, [Clock] TimeProvider time)
{
    private const string CallerHasNone =
        $"the silo requires the secret, but {PortProtection.SecretSetting} is not set here, or {PortProtection.Setting} is false";

    private static readonly TlsOptions Tls = new()
    {
        ClientCertificateMode = RemoteCertificateMode.NoCertificate,
        HandshakeTimeout = PortGreeting.Timeout,

        // No authority vouches for the certificate. The proof of the secret, which follows, is bound to it.
        RemoteCertificateValidation = static (_, _, _) => true,
        OnAuthenticateAsClient = static (_, tls) => SharedSecret.Prepare((SslClientAuthenticationOptions)tls.SslClientAuthenticationOptions),
    };

    public static void AddTo(IConnectionBuilder builder) => builder.ApplicationServices.GetRequiredService<PortCaller>().Use(builder);

    private void Use(IConnectionBuilder builder)
    {
        if (secret.Value is not { } shared)
        {
            builder.Use(next => connection =>
            {
                PipeReader input = new RefusalReader(connection.Transport.Input, () => Logged(connection, new AuthenticationException(CallerHasNone)));
                connection.Transport = new DuplexPipe(input, connection.Transport.Output);
                return next(connection);
            });
            return;
        }

        builder.Use(next => connection => ContinueAfterAsync(connection, GreetAsync, next));
        builder.UseClientTls(Tls);
        builder.Use(next => connection => ContinueAfterAsync(connection, (secured, limit) => ProveAsync(shared, secured, limit), next));
    }

    private static async Task GreetAsync(ConnectionContext connection, CancellationToken limit)
    {
        await connection.Transport.Output.WriteAsync(PortGreeting.Protected, limit);
        switch (await PortGreeting.ReadAsync(connection.Transport.Input, limit))
        {
            case Opening.Closed:
                throw new IOException("the other end closed the connection before the handshake");
            case Opening.Unprotected:
                throw new OpenPortException();
            case Opening.Other:
                throw new AuthenticationException($"the other end is not a silo that {PortProtection.SecretSetting} protects");
        }
    }

    private static Task ProveAsync(SharedSecret shared, ConnectionContext connection, CancellationToken limit) => shared.ProveAsCallerAsync(
        connection.Transport.Input.AsStream(leaveOpen: true),
        connection.Transport.Output.AsStream(leaveOpen: true),
        connection.Features.Get<ITlsConnectionFeature>()!.RemoteCertificate!.RawData,
        limit);

    private async Task ContinueAfterAsync(ConnectionContext connection, Func<ConnectionContext, CancellationToken, Task> step, ConnectionDelegate next)
    {
        try
        {
            using CancellationTokenSource limit = new(PortGreeting.Timeout, time);
            await step(connection, limit.Token);
        }
        catch (AuthenticationException refusal)
        {
            Logged(connection, refusal);
            throw;
        }

        await next(connection);
    }

    /// <summary>Orleans logs failed connections in categories that <see cref="HostLogFilters"/> silences.</summary>
    private AuthenticationException Logged(ConnectionContext connection, AuthenticationException refusal)
    {
        log.Failed(connection.RemoteEndPoint, refusal.Message);
        return refusal;
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>Throws if the input begins with the greeting of a protected port. It cannot read ahead, because the caller speaks first.</summary>
    private sealed class RefusalReader(PipeReader input, Func<Exception> refusal) : PipeReader
    {
        private bool _isChecked;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            _isChecked ? input.ReadAsync(cancellationToken) : ReadFirstAsync(cancellationToken);

        public override bool TryRead(out ReadResult result) => input.TryRead(out result);

        public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => input.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => input.Complete(exception);

        private async ValueTask<ReadResult> ReadFirstAsync(CancellationToken cancellation)
        {
            ReadResult read = await input.ReadAsync(cancellation).ConfigureAwait(false);
            _isChecked = read.Buffer.Length >= PortGreeting.Size;
            if (!PortGreeting.Protected.Begins(read.Buffer))
            {
                return read;
            }

            input.AdvanceTo(read.Buffer.End);
            throw refusal();
        }
    }
}

/// <summary>A caller with the secret has reached a port that does not use it.</summary>
internal sealed class OpenPortException() : AuthenticationException(
    $"the silo does not use the secret on its ports; a silo or client needs {PortProtection.Setting}=false to reach it");
