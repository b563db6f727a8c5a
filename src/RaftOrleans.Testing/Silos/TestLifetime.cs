using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing;

/// <summary>Replaces a host's usual lifetime, which would swallow the Ctrl+C and SIGTERM that should end the test's process.</summary>
internal sealed class TestLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
