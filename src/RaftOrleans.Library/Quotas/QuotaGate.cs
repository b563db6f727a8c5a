using System.Numerics;

namespace RaftOrleans.Library;

/// <summary>Decides for the sender what becomes of a typed command that the nodes have rejected for their quota.</summary>
/// <remarks>
/// A command does not say whether it lets the state grow, so one node tries it on a copy. The sender then marks it as admitted, and all nodes apply it.
/// </remarks>
internal sealed class QuotaGate(GroupClient client)
{
    /// <summary>From this size of the state on, in bytes, a trial is too slow for every command, and counts for similar commands too.</summary>
    private const int LargeState = 1 << 20;

    /// <summary>How many times as long as a trial took its result counts.</summary>
    private const int ValidPerTrial = 4;

    private readonly AsyncGate _gate = new();

    /// <summary>The last trial for each type of command and magnitude of its length.</summary>
    private readonly Dictionary<(string Command, int Magnitude), (QuotaTrial Trial, TimeSpan Until)> _trials = [];
    private long _round;

    /// <summary>Counts the measurements that have found room. Read it before a command is sent.</summary>
    public long Round => Interlocked.Read(ref _round);

    /// <returns>True if the command is admitted to a full state; false if the state has room again.</returns>
    /// <exception cref="RaftQuotaExceededException">The state is full, and the command lets it grow.</exception>
    public async Task<bool> AdmitAsync(string name, ReadOnlyMemory<byte> command, long round, CancellationToken cancellationToken)
    {
        await _gate.EnterAsync(cancellationToken);
        try
        {
            (string, int) kind = (name, BitOperations.Log2((uint)command.Length));
            QuotaTrial? trial = Round > round ? null
                : _trials.TryGetValue(kind, out (QuotaTrial Trial, TimeSpan Until) known) && client.Now < known.Until ? known.Trial
                : await TryAsync(kind, command, cancellationToken);
            if (trial?.Growth < 0)
            {
                // The state may have room after this command, which only a new trial shows.
                _trials.Where(static other => other.Value.Trial.Growth > 0).ToList().ForEach(other => _trials.Remove(other.Key));
            }

            return trial?.Growth > 0 ? throw new RaftQuotaExceededException(client.Name, trial.Size.Bytes, trial.Quota) : trial?.Growth is not null;
        }
        finally
        {
            _gate.Leave();
        }
    }

    private async Task<QuotaTrial> TryAsync((string, int) kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        TimeSpan began = client.Now;
        QuotaTrial trial = HandlerAnswer.Read<QuotaTrial>((await client.AskAsync(QuotaTrial.ToQuery(command), ReadConsistency.Linearizable, cancellationToken)).Result);

        // A command without an effect says nothing about the next one.
        if (trial is { Growth: < 0 or > 0, Size.Bytes: >= LargeState })
        {
            _trials[kind] = (trial, client.Now + ((client.Now - began) * ValidPerTrial));
        }

        if (trial.IsNews)
        {
            await NoteAsync(trial.Size, cancellationToken);
        }

        if (trial.Growth is null)
        {
            _trials.Clear();
            Interlocked.Increment(ref _round);
        }

        return trial;
    }

    private async Task NoteAsync(MeasuredSize size, CancellationToken cancellationToken)
    {
        try
        {
            await client.SendAsync(new QuotaNote(null, size).ToCommand(), cancellationToken);
        }
        catch (OutcomeUnknownException)
        {
            // If the note is lost, the nodes reject the command again.
        }
    }
}
