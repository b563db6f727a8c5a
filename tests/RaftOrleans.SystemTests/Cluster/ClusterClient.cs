using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>
/// A client over HTTP that asks one silo after the other, and writes down what it was told: reads and writes of a few registers, which must be
/// linearizable, and writes of keys of its own, which must all be there in the end.
/// </summary>
internal sealed class ClusterClient(int number, IReadOnlyList<Uri> silos) : IDisposable
{
    private const int Patience = 2_000;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMilliseconds(Patience * 2) };
    private readonly Random _random = new(number);
    private int _written;

    /// <summary>What it did to the registers.</summary>
    public List<Operation> History { get; } = [];

    /// <summary>The keys of its own that were acknowledged, with their values.</summary>
    public Dictionary<string, int> Acknowledged { get; } = [];

    /// <summary>When operations succeeded, as <see cref="Stopwatch"/> timestamps.</summary>
    public List<long> Successes { get; } = [];

    /// <summary>Goes on until it is told to end.</summary>
    /// <param name="round">The registers of this round are new ones, so that histories stay short enough to be checked.</param>
    /// <param name="stop">Ends it after the operation that is under way.</param>
    public async Task RunAsync(int round, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            Uri silo = silos[_random.Next(silos.Count)];
            string register = $"r{round}/{_random.Next(3)}";
            switch (_random.Next(3))
            {
                case 0:
                    await ReadAsync(silo, register);
                    break;
                case 1:
                    await WriteAsync(silo, register);
                    break;
                default:
                    await WriteOwnAsync(silo);
                    break;
            }

            await Task.Delay(_random.Next(5, 20), CancellationToken.None);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task ReadAsync(Uri silo, string key)
    {
        Operation read = Begin(OperationFunction.Read, key);
        (OperationOutcome outcome, JsonElement answer) = await SendAsync(
            () => _http.GetAsync(new Uri(silo, $"/api/get/{Uri.EscapeDataString(key)}")));
        bool isRead = outcome == OperationOutcome.Ok;
        string? value = isRead && answer.GetProperty("found").GetBoolean() ? answer.GetProperty("value").GetRawText() : null;
        History.Add(read with
        {
            Return = Stopwatch.GetTimestamp(),
            Outcome = isRead ? OperationOutcome.Ok : OperationOutcome.Fail,
            Output = value,
        });
    }

    private async Task WriteAsync(Uri silo, string key)
    {
        int value = ++_written;
        Operation write = Begin(OperationFunction.Write, key) with { Value = $"{(number * 10_000_000) + value}" };
        OperationOutcome outcome = await SetAsync(silo, key, (number * 10_000_000) + value);
        History.Add(write with { Return = outcome == OperationOutcome.Info ? null : Stopwatch.GetTimestamp(), Outcome = outcome });
    }

    private async Task WriteOwnAsync(Uri silo)
    {
        int value = ++_written;
        string key = $"c{number}/{value}";
        if (await SetAsync(silo, key, value) == OperationOutcome.Ok)
        {
            Acknowledged.Add(key, value);
        }
    }

    private async Task<OperationOutcome> SetAsync(Uri silo, string key, int value)
    {
        (OperationOutcome outcome, _) = await SendAsync(
            () => _http.PostAsJsonAsync(new Uri(silo, "/api/set"), new { key, value, timeout_ms = Patience }));
        return outcome;
    }

    private Operation Begin(OperationFunction function, string key) => new()
    {
        Client = number,
        Function = function,
        Key = key,
        Call = Stopwatch.GetTimestamp(),
        Outcome = OperationOutcome.Info,
    };

    private async Task<(OperationOutcome Outcome, JsonElement Answer)> SendAsync(Func<Task<HttpResponseMessage>> send)
    {
        try
        {
            using HttpResponseMessage response = await send();
            JsonElement answer = await response.Content.ReadFromJsonAsync<JsonElement>();
            if (response.StatusCode == HttpStatusCode.OK)
            {
                Successes.Add(Stopwatch.GetTimestamp());
                return (OperationOutcome.Ok, answer);
            }

            // Only this says that nothing came of it.
            return (response.StatusCode == HttpStatusCode.ServiceUnavailable ? OperationOutcome.Fail : OperationOutcome.Info, answer);
        }
        catch (HttpRequestException exception) when (exception.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
        {
            return (OperationOutcome.Fail, default);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or SocketException or OperationCanceledException or IOException or JsonException)
        {
            return (OperationOutcome.Info, default);
        }
    }
}
