using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace RaftOrleans.Silo.Tests.Samples;

/// <summary>A sample as a process of its own, in an empty directory. It is ended by its id when the test is over.</summary>
internal sealed class SampleProcess : IAsyncDisposable
{
    private const string Listening = "Now listening on: ";

    private readonly ConcurrentQueue<string> _output = new();
    private readonly TaskCompletionSource<Uri> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _process;

    private SampleProcess(ProcessStartInfo start)
    {
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Read(line.Data);
        _process.ErrorDataReceived += (_, line) => Read(line.Data);
        _process.Exited += (_, _) => _address.TrySetException(new InvalidOperationException($"the sample ended:\n{Output}"));
    }

    public HttpClient Http { get; } = new() { Timeout = SiloProcess.Deadline };

    /// <summary>What it has written so far.</summary>
    public string Output => string.Join('\n', _output);

    /// <summary>Starts a sample, and waits until it serves HTTP on a free port.</summary>
    /// <param name="name">The name of its project.</param>
    /// <param name="directory">Where it starts.</param>
    /// <param name="settings">Its command line.</param>
    public static async Task<SampleProcess> StartAsync(string name, string directory, params string[] settings)
    {
        ProcessStartInfo start = new("dotnet")
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.ArgumentList.Add(Path.Combine(RepositoryTop.OutputOf(name), $"{name}.dll"));
        start.ArgumentList.Add("--urls=http://127.0.0.1:0");
        foreach (string setting in settings)
        {
            start.ArgumentList.Add(setting);
        }

        SampleProcess sample = new(start);
        sample._process.Start();
        sample._process.BeginOutputReadLine();
        sample._process.BeginErrorReadLine();
        try
        {
            sample.Http.BaseAddress = await sample._address.Task.WaitAsync(SiloProcess.Deadline);
            return sample;
        }
        catch
        {
            await sample.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends a request, and reads the JSON of the answer if there is one.</summary>
    public async Task<JsonElement> SendAsync(HttpMethod method, string path)
    {
        using HttpRequestMessage request = new(method, path);
        using HttpResponseMessage response = await Http.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {response.StatusCode}\n{Output}");
        string answer = await response.Content.ReadAsStringAsync();
        return answer.Length == 0 ? default : JsonElement.Parse(answer);
    }

    /// <summary>Ends it at once, whatever it is doing.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }

    private void Read(string? line)
    {
        if (line is null)
        {
            return;
        }

        _output.Enqueue(line);
        if (line.IndexOf(Listening, StringComparison.Ordinal) is var found and >= 0)
        {
            _address.TrySetResult(new Uri(line[(found + Listening.Length)..]));
        }
    }
}
