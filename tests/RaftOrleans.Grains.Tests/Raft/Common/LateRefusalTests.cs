using Microsoft.Extensions.Hosting;
using NSubstitute;

namespace RaftOrleans.Grains.Tests.Hosting;

public sealed class LateRefusalTests
{
    private readonly ManualTime _time = new();
    private readonly IHostApplicationLifetime _host = Substitute.For<IHostApplicationLifetime>();
    private readonly TaskCompletionSource<int> _exitCode = new();

    [Fact]
    public async Task A_check_that_fails_in_time_stops_the_start()
    {
        Task<string?> check = Task.FromException<string?>(new InvalidDataException("no record"));

        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(
            () => Late(new WatchedLog()).CheckAsync(check, CancellationToken.None));

        Assert.Contains("InvalidDataException: no record", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_that_fails_after_the_start_stops_the_application()
    {
        (WatchedLog log, TaskCompletionSource<string?> check) = (new(), new());
        Task start = Late(log).CheckAsync(check.Task, CancellationToken.None);
        _time.Advance(SiloSteps.Checks.Limit);
        await start;

        check.SetException(new InvalidDataException("no record"));

        Assert.Contains("InvalidDataException: no record", await log.UntilAsync("Critical"), StringComparison.Ordinal);
        Assert.Equal(LateRefusal.ExitCode, await _exitCode.Task.WaitAsync(TestGroup.Patience));
    }

    [Fact]
    public async Task A_check_that_ends_with_its_silo_refuses_nothing()
    {
        WatchedLog log = new();
        await Late(log).CheckAsync(Task.FromCanceled<string?>(new CancellationToken(canceled: true)), CancellationToken.None);
        await Late(log).CheckAsync(Task.FromException<string?>(new ObjectDisposedException("log")), CancellationToken.None);
        _host.ApplicationStopping.Returns(new CancellationToken(canceled: true));
        await Late(log).CheckAsync(Task.FromException<string?>(new SiloUnavailableException("it stops")), CancellationToken.None);

        Assert.Empty(log.Take());
        Assert.False(_exitCode.Task.IsCompleted);
    }

    private LateRefusal Late(WatchedLog log) => new(log.For<LateRefusal>(), _time, _host) { SetExitCode = _exitCode.SetResult };
}
