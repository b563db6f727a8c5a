using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>
/// Appends 1, 2, 3, ... to lists of its own, each once, and remembers which the host has acknowledged. What is not acknowledged may or may not
/// be there.
/// </summary>
/// <param name="name">What the keys of its lists begin with.</param>
/// <param name="padding">How many characters each element has beside its number.</param>
internal sealed class AppendingClient(string name, int padding = 0)
{
    /// <summary>A list may have 512 KiB.</summary>
    private readonly int _elementsPerList = (400 << 10) / (padding + 20);

    private readonly List<int> _acknowledged = [];
    private readonly string _padding = new('x', padding);
    private int _last;

    /// <summary>How many writes were acknowledged.</summary>
    public int Acknowledged => _acknowledged.Count;

    /// <summary>The longest time between two acknowledged writes.</summary>
    public TimeSpan LongestGap { get; private set; }

    /// <summary>What the host said last, or why it said nothing.</summary>
    public string LastAnswer { get; private set; } = "";

    /// <summary>Appends until it is told to stop.</summary>
    public async Task RunAsync(HttpClient http, CancellationToken stop)
    {
        long last = Stopwatch.GetTimestamp();
        while (!stop.IsCancellationRequested)
        {
            if (await AppendAsync(http))
            {
                TimeSpan gap = Stopwatch.GetElapsedTime(last);
                LongestGap = gap > LongestGap ? gap : LongestGap;
                last = Stopwatch.GetTimestamp();
            }
        }
    }

    /// <summary>Appends the next number.</summary>
    /// <returns>Whether it was acknowledged.</returns>
    public async Task<bool> AppendAsync(HttpClient http)
    {
        int number = ++_last;
        try
        {
            HttpResponseMessage response = await http.PostAsJsonAsync(
                "/api/command", new { command = new { operation = "APPEND", key = ListOf(number), value = $"{number} {_padding}" } });
            LastAnswer = await response.Content.ReadAsStringAsync();
            if (response.IsSuccessStatusCode && JsonElement.Parse(LastAnswer).GetProperty("success").GetBoolean())
            {
                _acknowledged.Add(number);
                return true;
            }
        }
        catch (Exception lost) when (lost is HttpRequestException or SocketException or IOException or OperationCanceledException)
        {
            LastAnswer = lost.Message;
        }

        return false;
    }

    /// <summary>Finds every acknowledged number in the lists, in order, and none twice.</summary>
    public async Task AssertKeptAsync(TestProcess silo)
    {
        List<int> numbers = [];
        foreach (string key in Enumerable.Range(1, _last).Select(ListOf).Distinct())
        {
            JsonElement found = await silo.Client.ReadAsync($"/api/get/{key}");
            if (found.GetProperty("found").GetBoolean())
            {
                numbers.AddRange(found.GetProperty("value").EnumerateArray().Select(NumberOf));
            }
        }

        int[] missing = [.. _acknowledged.Except(numbers)];
        Assert.True(
            missing.Length == 0,
            $"{missing.Length} of {_acknowledged.Count} acknowledged writes of {name} are missing: {string.Join(", ", missing.Take(20))}");
        Assert.Equal(numbers.Distinct().Order(), numbers);
    }

    private static int NumberOf(JsonElement element) =>
        int.Parse(element.GetString()!.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);

    private string ListOf(int number) => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{name}-{number / _elementsPerList}");
}
