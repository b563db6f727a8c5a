using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains.Tests.Security;

/// <summary>Both ends of the handshake, joined by pipes.</summary>
[Tier(Tier.Gate)]
public sealed class PortHandshakeTests
{
    private const string Secret = "the secret of this cluster";
    private const string Message = "a confidential message";

    [Fact]
    public async Task Ends_with_the_same_secret_talk_and_the_network_sees_neither_message_nor_secret()
    {
        Outcome outcome = await ConnectAsync(Secret, Secret);

        Assert.Equal((Message, Message, null), (outcome.ListenerGot, outcome.CallerGot, outcome.Failure));
        Assert.Empty(outcome.Logged);
        Assert.DoesNotContain(Message, outcome.Wire, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, outcome.Wire, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_protection_the_bytes_of_a_connection_are_unchanged()
    {
        Outcome outcome = await ConnectAsync(null, null);

        Assert.Equal((Message, Message, Message + Message), (outcome.ListenerGot, outcome.CallerGot, outcome.Wire));
    }

    [Theory]
    [InlineData("the secret of another cluster", Secret, "has another secret: Raft:Secret must be", "has another secret: Raft:Secret must be")]
    [InlineData(null, Secret, "the silo requires the secret, but Raft:Secret is not set here", "it does not use the secret")]
    [InlineData(Secret, null, "needs Raft:ProtectPorts=false to reach it", "it uses the secret, but the ports of this silo are open")]
    public async Task A_wrong_or_missing_secret_is_rejected_and_both_ends_name_the_cause(string? caller, string? listener, string callerSays, string listenerSays)
    {
        Outcome outcome = await ConnectAsync(caller, listener);

        Assert.Equal((null, null), (outcome.ListenerGot, outcome.CallerGot));
        Assert.Contains(callerSays, Assert.IsAssignableFrom<AuthenticationException>(outcome.Failure).Message, StringComparison.Ordinal);
        Assert.Single(outcome.Logged, line => line.StartsWith("Warning: The connection to", StringComparison.Ordinal) && line.Contains(callerSays, StringComparison.Ordinal));
        Assert.Single(outcome.Logged, line => line.StartsWith("Warning: A connection from", StringComparison.Ordinal) && line.Contains(listenerSays, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_caller_without_the_secret_gets_no_proof_and_a_listener_without_it_is_not_believed()
    {
        SharedSecret secret = new(Secret);
        byte[] certificate = [1, 2, 3];
        byte[] nonceAndWrongProof = [.. Enumerable.Repeat((byte)7, 64)];
        using MemoryStream answers = new();

        await Assert.ThrowsAsync<AuthenticationException>(() => secret.ProveAsListenerAsync(new MemoryStream(nonceAndWrongProof), answers, certificate, default));
        await Assert.ThrowsAsync<AuthenticationException>(() => secret.ProveAsCallerAsync(new MemoryStream(nonceAndWrongProof), Stream.Null, certificate, default));

        Assert.Equal(new byte[32], answers.ToArray()[32..]);
    }

    [Fact]
    public void A_machine_that_retries_is_logged_once_a_minute_and_many_machines_cannot_fill_the_log()
    {
        using WatchedLog watched = new();
        using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddProvider(watched));
        ManualTime time = new();
        RejectionLog log = new(loggers.CreateLogger<RejectionLog>(), time);

        log.Rejected(new IPEndPoint(IPAddress.Loopback, 1), "a reason");
        log.Rejected(new IPEndPoint(IPAddress.Loopback, 2), "a reason");
        Assert.Single(watched.Take());

        time.Advance(TimeSpan.FromMinutes(1));
        log.Rejected(new IPEndPoint(IPAddress.Loopback, 3), "a reason");
        Assert.Single(watched.Take());

        for (int machine = 1; machine <= 2 * RejectionLog.MaxLines; machine++)
        {
            log.Rejected(new IPEndPoint(machine, 1), "a reason");
        }

        Assert.Equal(RejectionLog.MaxLines - 1, watched.Take().Count);
    }

    private static async Task<Outcome> ConnectAsync(string? callerSecret, string? listenerSecret)
    {
        using WatchedLog log = new();
        await using ServiceProvider caller = ServicesOf(callerSecret, log);
        await using ServiceProvider listener = ServicesOf(listenerSecret, log);
        (Pipe callerOut, Pipe listenerIn, Pipe listenerOut, Pipe callerIn) = (new(), new(), new(), new());
        Task<string[]> wire = Task.WhenAll(CarryAsync(callerOut, listenerIn), CarryAsync(listenerOut, callerIn));
        (string? listenerGot, string? callerGot) = (null, null);

        Exception?[] failures = await Task.WhenAll(
            RunAsync(caller, PortCaller.AddTo, callerIn, callerOut, async connection =>
            {
                await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes(Message));
                callerGot = await ReadAsync(connection);
            }),
            RunAsync(listener, PortListener.AddTo, listenerIn, listenerOut, async connection =>
            {
                listenerGot = await ReadAsync(connection);
                await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes(Message));
            })).WaitAsync(TestGroup.Patience);

        Assert.Null(failures[1]);
        return new Outcome(listenerGot, callerGot, failures[0], string.Concat(await wire), log.Take());
    }

    private static ServiceProvider ServicesOf(string? secret, WatchedLog log) => new ServiceCollection()
        .AddLogging(logging => logging.AddProvider(log))
        .Configure<PortProtection>(ports => (ports.IsWanted, ports.Secret) = (secret is not null, secret))
        .AddKeyedSingleton(Clock.Key, TimeProvider.System)
        .AddSingleton(static services => new RejectionLog(services.GetRequiredService<ILogger<RejectionLog>>(), TimeProvider.System))
        .AddSingleton<PortSecret>().AddSingleton<PortCaller>().AddSingleton<PortListener>()
        .BuildServiceProvider();

    private static async Task<Exception?> RunAsync(
        IServiceProvider services, Action<IConnectionBuilder> addHandshake, Pipe input, Pipe output, Func<ConnectionContext, Task> talk)
    {
        ConnectionBuilder builder = new(services);
        addHandshake(builder);
        await using DefaultConnectionContext connection = new() { Transport = new Ends(input.Reader, output.Writer) };
        Exception? failure = await Record.ExceptionAsync(() => builder.Run(talk).Build()(connection));
        await output.Writer.CompleteAsync();
        return failure;
    }

    private static async Task<string> ReadAsync(ConnectionContext connection)
    {
        ReadResult read = await connection.Transport.Input.ReadAtLeastAsync(Message.Length);
        string text = Encoding.ASCII.GetString(read.Buffer);
        connection.Transport.Input.AdvanceTo(read.Buffer.End);
        return text;
    }

    /// <returns>All bytes that have passed.</returns>
    private static async Task<string> CarryAsync(Pipe from, Pipe to)
    {
        StringBuilder seen = new();
        for (ReadResult read = default; !read.IsCompleted; from.Reader.AdvanceTo(read.Buffer.End))
        {
            read = await from.Reader.ReadAsync();
            seen.Append(Encoding.Latin1.GetString(read.Buffer));
            await to.Writer.WriteAsync(read.Buffer.ToArray());
        }

        await to.Writer.CompleteAsync();
        return seen.ToString();
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed record Outcome(string? ListenerGot, string? CallerGot, Exception? Failure, string Wire, List<string> Logged);
}
