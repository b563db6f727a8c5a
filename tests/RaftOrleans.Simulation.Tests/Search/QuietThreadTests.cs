using System.Globalization;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

public sealed class QuietThreadTests
{
    [Fact]
    public async Task Only_quiet_work_has_a_low_priority_and_its_caller_keeps_the_usual_one()
    {
        bool wasLow = IsLow();

        Assert.True(await QuietThread.RunAsync(IsLow));
        Assert.Equal(wasLow, IsLow());
        Assert.Equal(wasLow, await OwnThread.RunAsync(IsLow));
    }

    [Fact]
    public async Task The_caller_gets_a_failure_or_a_cancellation_as_it_was_thrown()
    {
        await Assert.ThrowsAsync<FormatException>(static () => QuietThread.RunAsync<int>(static () => throw new FormatException()));
        Task<int> cancelled = QuietThread.RunAsync<int>(static () => throw new OperationCanceledException());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.True(cancelled.IsCanceled);
    }

    private static bool IsLow()
    {
        const int nicenessAfterName = 17;
        return OperatingSystem.IsLinux()
            ? int.Parse(File.ReadAllText("/proc/thread-self/stat").Split(')')[^1].Split(' ')[nicenessAfterName], CultureInfo.InvariantCulture) >= 15
            : Thread.CurrentThread.Priority == ThreadPriority.Lowest;
    }
}
