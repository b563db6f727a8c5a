namespace RaftOrleans.Consensus;

/// <summary>
/// A state machine has met a command or a snapshot of a newer version of the application. Its node stops, keeps its disk as it is, and continues
/// when its silo runs the newer version.
/// </summary>
/// <param name="message">What is unknown, and what the operator should do.</param>
public class NewerVersionException(string message) : Exception(message);

/// <summary>A state machine that can tell from its log that this version must not apply any of it.</summary>
internal interface IPreviewsLog
{
    /// <summary>
    /// Why this version must not continue from the present state; null if it may. A later entry can lift it, so the node applies on, but
    /// takes no snapshot, and stops when it has caught up. Any thread may ask.
    /// </summary>
    string? Objection { get; }

    /// <summary>Whether the node keeps other handlers from changing the past; see <see cref="OwnPast"/>.</summary>
    bool GuardsPast { get; }

    /// <summary>Looks ahead when the node starts, before it votes, writes or applies.</summary>
    /// <param name="commands">The commands without a session that follow the snapshot. They may not be committed.</param>
    /// <returns>The <see cref="Objection"/> that it will have after them.</returns>
    /// <exception cref="NewerVersionException">The node must not start.</exception>
    string? Preview(IEnumerable<ReadOnlyMemory<byte>> commands);
}

/// <summary>What the node makes of the exceptions of a state machine.</summary>
internal static class MachineFailures
{
    private const int MaxLength = 1000;

    /// <exception cref="NewerVersionException">The machine has an <see cref="IPreviewsLog.Objection"/>.</exception>
    public static void ThrowIfObjecting(IStateMachine machine)
    {
        if (machine is IPreviewsLog { Objection: { } objection })
        {
            throw new NewerVersionException(objection);
        }
    }

    /// <summary>The message without the name of a parameter, which means nothing to the user whose input caused it.</summary>
    public static string ReasonOf(Exception error) => error.Message.Split(" (Parameter '")[0];

    /// <summary>Type and message. The message of an exception is code of the application, too.</summary>
    public static string Describe(Exception error)
    {
        try
        {
            string message = error.Message;
            return $"{error.GetType().Name}: {message[..Math.Min(message.Length, MaxLength)]}";
        }
        catch (Exception)
        {
            return error.GetType().Name;
        }
    }
}

/// <summary>A failure that lasts, and when to try again: after 1 s, and then after twice as long each time, up to a minute.</summary>
internal readonly record struct BackOff(string? Failure, int Attempts, TimeSpan RetryAt)
{
    private const int MaxSeconds = 60;

    public bool IsWaiting(TimeSpan now) => Failure is not null && now < RetryAt;

    public BackOff After(string failure, TimeSpan now) =>
        new(failure, Attempts + 1, now + TimeSpan.FromSeconds(Math.Min(Math.Pow(2, Attempts), MaxSeconds)));
}

/// <summary>A view of an application's state whose size was asked for once, where an exception is expected.</summary>
internal sealed class SizedView(IStateView view) : IStateView
{
    public long EstimatedBytes { get; } = view.EstimatedBytes;

    public void Write(Stream output) => view.Write(output);
}
