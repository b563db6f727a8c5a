namespace RaftOrleans.Grains.Tests;

/// <summary>Repeats a call that a stall of the machine may rightly defeat, as the clients of the product do.</summary>
internal static class Repeated
{
    /// <summary>Calls until the result is as expected. A link between silos fails its calls when it reconnects, so these are repeated too.</summary>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> call, Func<T, bool> isExpected)
    {
        using CancellationTokenSource deadline = new(TestGroup.Patience);
        while (true)
        {
            bool isLast = deadline.IsCancellationRequested;
            try
            {
                T result = await call();
                if (isExpected(result))
                {
                    return result;
                }

                Assert.False(isLast, $"the last result within {TestGroup.Patience.TotalSeconds} s was {result}");
            }
            catch (SiloUnavailableException) when (!isLast)
            {
                // The next attempt uses the new connection.
            }

            await Task.Delay(20);
        }
    }

    /// <summary>Calls until the call fails for the expected reason, and not for a timeout on its way.</summary>
    public static async Task UntilFailsAsync<TException>(Func<Task> call, Func<string, bool> isExpected)
        where TException : Exception
    {
        TException failure = await UntilAsync(() => Assert.ThrowsAnyAsync<TException>(call), failure => isExpected(failure.Message));
        Assert.IsType<TException>(failure);
    }
}
