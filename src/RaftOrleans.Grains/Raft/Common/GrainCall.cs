namespace RaftOrleans.Grains;

/// <summary>Turns what can go wrong with a grain call into what a person understands.</summary>
internal static class GrainCall
{
    private const int MaxRejections = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FirstPatience = TimeSpan.FromSeconds(1);

    public static async Task<T> Run<T>(Task<T> call, string whom, TimeProvider time, CancellationToken cancellation, TimeSpan? within = null)
    {
        try
        {
            return await call.WaitAsync(within ?? Timeout, time, cancellation);
        }
        catch (TimeoutException error)
        {
            throw new LabException(LabFailure.TimedOut, $"{whom} does not answer", error);
        }
        catch (OrleansException error)
        {
            // Orleans puts the stack trace of the cause into some messages.
            throw new LabException(LabFailure.Unavailable, $"{whom} cannot be reached: {error.Message.Split('\n')[0].TrimEnd()}", error);
        }
        catch (IOException error)
        {
            // The shared records fail like a disk while the founders are slow, and the caller would take that for its own file.
            throw new LabException(LabFailure.Unavailable, Diagnostic.Because($"{whom} is not available", error.Message), error);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            // A silo that stops, or the driver of its database, has given up. The caller would take that for its own cancellation.
            throw new LabException(LabFailure.Unavailable, $"{whom} has cancelled the call", error);
        }
        catch (OutOfMemoryException error)
        {
            // Orleans hands the silo's exception over as it is, and the caller would take it for its own.
            throw new LabException(LabFailure.Unavailable, $"the call to {whom} has run out of memory", error);
        }
    }

    public static Task Run(Task call, string whom, TimeProvider time, CancellationToken cancellation, TimeSpan? within = null) =>
        Run(WithResult(call), whom, time, cancellation, within);

    /// <summary>The same for a question that changes nothing, and so may be repeated.</summary>
    public static Task<T> Run<T>(Func<Task<T>> question, string whom, TimeProvider time, CancellationToken cancellation) =>
        Run(AskAsync(question, time, cancellation), whom, time, cancellation);

    /// <summary>
    /// Asks a question that changes nothing, again where there is no answer for a while: a silo that is lost can take messages of others with it.
    /// </summary>
    /// <exception cref="TimeoutException">There is no answer to several questions.</exception>
    public static async Task<T> AskAsync<T>(Func<Task<T>> question, TimeProvider time, CancellationToken cancellation = default)
    {
        List<Task<T>> asked = [];
        for (TimeSpan patience = FirstPatience; ; patience *= 2)
        {
            try
            {
                // An earlier question may only have been slow.
                asked.Add(question());
                return await (asked is [var first] ? first : Task.WhenAny(asked).Unwrap()).WaitAsync(patience, time, cancellation);
            }
            catch (TimeoutException) when (patience * 2 < Timeout)
            {
                // The next one has more time.
                asked.RemoveAll(static call => call.IsFaulted);
            }
        }
    }

    /// <summary>
    /// Calls a grain of a group that may not exist. Each question of another caller ends its activation, and Orleans rejects a call that has met
    /// three such ends in a row. A rejected call has not run.
    /// </summary>
    /// <param name="isRepeatable">Whether to repeat it also if the grain itself says that it is unavailable.</param>
    public static async Task InsistAsync(Func<Task> call, bool isRepeatable = false)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await call();
                return;
            }
            catch (Exception failure) when (attempt < MaxRejections
                && (failure is OrleansMessageRejectionException || (isRepeatable && failure is LabException { Reason: LabFailure.Unavailable })))
            {
                // The next attempt finds another activation.
            }
        }
    }

    public static async Task<bool> WithResult(Task call)
    {
        await call;
        return true;
    }

    /// <summary>Whether a call has failed as calls do while silos start, stop or lack a majority. Health reports such trouble.</summary>
    public static bool IsOutOfReach(Exception failure) =>
        failure is LabException or OrleansException or TimeoutException or IOException or OperationCanceledException;
}

/// <summary>How long a call may take that has to do with all of a log, which may be long.</summary>
internal static class LongTimeout
{
    public const string Text = "00:02:00";

    public static TimeSpan Time { get; } = TimeSpan.Parse(Text);
}
