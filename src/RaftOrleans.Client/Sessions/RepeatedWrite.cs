namespace RaftOrleans.Client;

/// <summary>Sends a write that has a session or an id, and sends it again while its outcome is unknown.</summary>
internal static class RepeatedWrite
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="advice">How the user can repeat it when the time is over.</param>
    /// <exception cref="RequestException">Unless the reason is <see cref="RequestFailure.Unknown"/>, it is the answer to the only attempt.</exception>
    public static async Task<Answer<WriteAnswer>> SendAsync(
        RaftConnection connection, Write write, Deadline deadline, TimeProvider time, string advice, CancellationToken cancellation)
    {
        RequestException? lost = null;
        while (true)
        {
            RequestException? last = null;
            try
            {
                return await connection.WriteAsync(write, deadline.Left, cancellation);
            }
            catch (RequestException failure) when (failure.Reason == RequestFailure.Unknown)
            {
                lost = failure;
            }
            catch (RequestException failure) when (lost is not null)
            {
                // That this attempt was not applied says nothing about the one before it.
                last = failure;
            }

            bool mayHelp = last is null or { Reason: RequestFailure.NoServer or RequestFailure.NoLeader or RequestFailure.Failed };
            if (!mayHelp || deadline.Left <= Pause)
            {
                Diagnostic message = last is null ? Diagnostic.Of(lost) : Describe(lost, last);
                throw new RequestException(RequestFailure.Unknown, $"{message}", advice, lost) { Diagnostic = message };
            }

            await Task.Delay(Pause, time, cancellation);
        }
    }

    /// <summary>Leaves out that the retry was not applied, and its hint. Both would invite the user to write a second time.</summary>
    private static Diagnostic Describe(RequestException lost, RequestException retry)
    {
        (Diagnostic first, Diagnostic last) = (Diagnostic.Of(lost), Diagnostic.Of(retry));
        string failed = $"a retry failed too ({last.Cause ?? last.What})";
        return first with { Cause = first.Cause is null ? failed : $"{first.Cause}, and {failed}" };
    }
}
