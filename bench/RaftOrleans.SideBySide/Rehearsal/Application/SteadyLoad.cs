using System.Text.Json;

namespace RaftOrleans.Rehearsal;

/// <summary>Starts calls at a fixed rate, whatever became of the earlier ones, and writes each to a journal that survives <c>kill -9</c>.</summary>
internal sealed class SteadyLoad(Calls calls, int rate, TextWriter journal)
{
    private const int WritesPerReminder = 50;

    private volatile bool _isOn;
    private Task _running = Task.CompletedTask;
    private long _lastNumber;

    public Task StartAsync()
    {
        _isOn = true;
        _running = Task.Run(RunAsync);
        return Task.CompletedTask;
    }

    public Task StopAsync()
    {
        _isOn = false;
        return _running;
    }

    private async Task RunAsync()
    {
        List<Task> inFlight = [];
        double start = Machine.Seconds;
        for (long tick = 0; _isOn; tick++)
        {
            inFlight.RemoveAll(static call => call.IsCompletedSuccessfully);
            inFlight.Add(CallAsync(CallKind.Write));
            if (calls.HasGroups)
            {
                inFlight.Add(CallAsync(CallKind.Command));
            }

            if (tick % WritesPerReminder == 0)
            {
                inFlight.Add(CallAsync(CallKind.Reminder));
            }

            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, start + ((tick + 1.0) / rate) - Machine.Seconds)));
        }

        await Task.WhenAll(inFlight);
    }

    private async Task CallAsync(CallKind kind)
    {
        CallRecord call = new(++_lastNumber, kind, calls.ChooseKey(kind), Machine.Seconds);
        Write(call);
        try
        {
            call = call with { Count = await calls.IncrementAsync(kind, call.Key) };
        }
        catch (Exception error)
        {
            call = call with { Failure = WorkerPipes.Describe(error) };
            await Console.Error.WriteLineAsync($"{DateTime.Now:HH:mm:ss.fff} {kind} {call.Key} failed after {Machine.Seconds - call.Began:F3} s: {call.Failure}");
        }

        Write(call with { Ended = Machine.Seconds });
    }

    private void Write(CallRecord call) => journal.WriteLine(JsonSerializer.Serialize(call));
}
