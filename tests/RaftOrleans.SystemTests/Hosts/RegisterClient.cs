using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>
/// A client on one host, which reads and writes registers and writes down what it was told. Their kind is <c>group</c> or <c>grain</c>.
/// </summary>
internal sealed class RegisterClient(int number, int host, string kind, HttpClient http)
{
    private readonly Random _random = new(number);
    private long _written;
    private long _acknowledged;

    public int Host => host;

    public string Kind => kind;

    /// <summary>What it did to the registers that all clients share.</summary>
    public List<Operation> History { get; } = [];

    /// <summary>Which activation of which grain answered when.</summary>
    public List<(string Key, Guid Activation, long At)> Answers { get; } = [];

    /// <summary>When it was served.</summary>
    public List<long> Successes { get; } = [];

    /// <summary>How many writes were acknowledged.</summary>
    public int Writes { get; private set; }

    private string Own => $"c{number}";

    /// <summary>Goes on until it is told to end. Each round has new registers, so that histories stay short enough to be checked.</summary>
    public async Task RunAsync(int round, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            string key = $"r{round}-{_random.Next(3)}";
            Operation operation = new()
            {
                Client = number,
                Key = key,
                Function = _random.Next(2) == 0 ? OperationFunction.Read : OperationFunction.Write,
                Call = Stopwatch.GetTimestamp(),
                Outcome = OperationOutcome.Info,
            };
            History.Add(operation.Function == OperationFunction.Read ? await ReadAsync(operation) : await WriteAsync(operation));
            if (_random.Next(4) == 0 && (await SendAsync(HttpMethod.Post, $"{Own}/{++_written}")).Outcome == OperationOutcome.Ok)
            {
                _acknowledged = _written;
            }

            // With shorter pauses, twelve clients would leave a starting silo no processor time.
            await Task.Delay(_random.Next(20, 80), CancellationToken.None);
        }
    }

    /// <summary>Checks that the last write to its own register which was acknowledged, or a later one, is there.</summary>
    public async Task AssertNothingLostAsync()
    {
        using CancellationTokenSource late = new(TestProcess.Deadline);
        OperationOutcome outcome;
        long? found;
        do
        {
            // A silo that was healthy a moment ago may just learn that the others have replaced it.
            Assert.False(late.IsCancellationRequested, $"{kind} {Own} cannot be read");
            (outcome, found) = await SendAsync(HttpMethod.Get, Own);
        }
        while (outcome != OperationOutcome.Ok);

        Assert.True((found ?? 0) >= _acknowledged, $"{kind} {Own} is {found}, and {_acknowledged} was acknowledged");
    }

    private async Task<Operation> ReadAsync(Operation read)
    {
        (OperationOutcome outcome, long? value) = await SendAsync(HttpMethod.Get, read.Key);
        return read with
        {
            Return = Stopwatch.GetTimestamp(),
            Outcome = outcome == OperationOutcome.Ok ? outcome : OperationOutcome.Fail,
            Output = value?.ToString(CultureInfo.InvariantCulture),
        };
    }

    private async Task<Operation> WriteAsync(Operation write)
    {
        long value = (number * 10_000_000L) + ++_written;
        (OperationOutcome outcome, _) = await SendAsync(HttpMethod.Post, $"{write.Key}/{value}");
        return write with
        {
            Value = value.ToString(CultureInfo.InvariantCulture),
            Return = outcome == OperationOutcome.Info ? null : Stopwatch.GetTimestamp(),
            Outcome = outcome,
        };
    }

    private async Task<(OperationOutcome Outcome, long? Value)> SendAsync(HttpMethod method, string path)
    {
        try
        {
            // With a body, because a request without one is sent again by itself after its connection has ended.
            using HttpRequestMessage request = new(method, $"/{kind}/{path}") { Content = method == HttpMethod.Post ? JsonContent.Create("") : null };
            using HttpResponseMessage response = await http.SendAsync(request);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                return (OperationOutcome.Info, null);
            }

            JsonElement answer = await response.Content.ReadFromJsonAsync<JsonElement>();
            Successes.Add(Stopwatch.GetTimestamp());
            Writes += method == HttpMethod.Post ? 1 : 0;
            if (answer.GetProperty("activation") is { ValueKind: JsonValueKind.String } activation)
            {
                Answers.Add((path.Split('/')[0], activation.GetGuid(), answer.GetProperty("at").GetInt64()));
            }

            return (OperationOutcome.Ok, answer.GetProperty("value") is { ValueKind: JsonValueKind.Number } value ? value.GetInt64() : null);
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.ConnectionError)
        {
            // The silo does not listen.
            return (OperationOutcome.Fail, null);
        }
        catch (Exception failure)
            when (failure is HttpRequestException or SocketException or OperationCanceledException or IOException or JsonException)
        {
            return (OperationOutcome.Info, null);
        }
    }
}
