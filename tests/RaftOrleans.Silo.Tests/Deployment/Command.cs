using System.Diagnostics;

namespace RaftOrleans.Silo.Tests.Deployment;

/// <summary>Another program, with what it prints. Disposing stops it.</summary>
internal sealed class Command : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Task<string[]> _printed;

    public Command(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false };
        _process = Process.Start(start)!;
        _printed = Task.WhenAll(_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
    }

    public static async Task<(int ExitCode, string Printed)> RunAsync(string program, params string[] arguments)
    {
        await using Command command = new(program, arguments);
        await command._process.WaitForExitAsync().WaitAsync(SiloProcess.Deadline * 3);
        return (command._process.ExitCode, string.Concat(await command._printed));
    }

    public async Task AssertRunsAsync()
    {
        if (_process.HasExited)
        {
            Assert.Fail(string.Concat(await _printed));
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        await _printed;
        _process.Dispose();
    }
}
