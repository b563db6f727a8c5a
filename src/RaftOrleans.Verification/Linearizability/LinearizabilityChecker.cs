namespace RaftOrleans.Verification;

/// <summary>
/// Checks whether a history of operations on a key-value store is linearizable: whether each operation can have taken effect at one moment
/// between its call and its return such that every answer is right (Herlihy and Wing, 1990).
/// </summary>
/// <remarks>
/// A key-value store is linearizable exactly when each of its keys is (Herlihy and Wing's locality; Horn and Kroening, 2015, call its use
/// in checkers P-compositionality). So each key is searched separately, see <see cref="LinearizationSearch"/>. The problem is NP-complete:
/// for some histories every search takes too long, and the result is unknown. The checker has no clock, no randomness and no threads: the
/// same history and limits give the same result.
/// </remarks>
public static class LinearizabilityChecker
{
    /// <summary>Steps for each key before the next one's turn, so that a hard key does not hide a simple violation in another.</summary>
    private const long FirstTurnSteps = 16_384;

    private const long TurnGrowth = 4;

    /// <summary>Checks a history in which all keys are absent at first.</summary>
    public static LinearizabilityResult Check(OperationHistory history, LinearizabilityOptions? options = null)
    {
        options ??= new LinearizabilityOptions();

        // A failed operation never happened, and a client without a leader fails all the time.
        List<KeyLinearization> keys = [.. history.Operations.GroupBy(operation => operation.Key, StringComparer.Ordinal)
            .Select(key => new KeyLinearization(key.Key, [.. key.Where(operation => operation.Outcome != OperationOutcome.Fail)]))];
        var budget = new LinearizationBudget(options.MaxSteps, options.OutOfBudget);
        List<KeyLinearization> open = keys;
        for (long turn = FirstTurnSteps; open.Count > 0 && budget.Reason is null; turn *= TurnGrowth)
        {
            foreach (KeyLinearization key in open)
            {
                key.Run(history.NullIsAbsent, options, budget, turn);
                if (key.Violation is { } violation)
                {
                    LinearizabilityResult result = Result(LinearizabilityVerdict.NotLinearizable, keys, budget);
                    return result with { Violation = FailedOrigins.AddTo(violation, history.Operations) };
                }
            }

            open = [.. open.Where(key => key.IsOpen)];
        }

        bool isYes = keys.TrueForAll(key => key.Order is not null);
        return Result(isYes ? LinearizabilityVerdict.Linearizable : LinearizabilityVerdict.Unknown, keys, budget);
    }

    private static LinearizabilityResult Result(LinearizabilityVerdict verdict, List<KeyLinearization> keys, LinearizationBudget budget)
    {
        bool isUnknown = verdict == LinearizabilityVerdict.Unknown;
        return new LinearizabilityResult
        {
            Verdict = verdict,
            Violation = keys.Find(key => key.Violation is not null)?.Violation,
            Orders = [.. keys.Where(key => key.Order is not null).Select(key => key.Order!)],
            UnknownKeys = isUnknown ? [.. keys.Where(key => key.Order is null).Select(key => key.Key)] : [],
            UnknownReason = isUnknown ? budget.Reason ?? keys.Find(key => key.UnknownReason is not null)?.UnknownReason : null,
            Steps = budget.Used,
        };
    }
}

/// <summary>The search for one key, in turns.</summary>
internal sealed class KeyLinearization(string key, IReadOnlyList<Operation> operations)
{
    private LinearizationProblem? _problem;
    private LinearizationSearch? _search;

    public string Key => key;

    public KeyOrder? Order { get; private set; }

    public LinearizabilityViolation? Violation { get; private set; }

    /// <summary>Why more turns do not help although the result is unknown; otherwise null.</summary>
    public string? UnknownReason { get; private set; }

    /// <summary>Whether another turn may help.</summary>
    public bool IsOpen { get; private set; } = true;

    public void Run(bool nullIsAbsent, LinearizabilityOptions options, LinearizationBudget budget, long maxSteps)
    {
        if (_search is null)
        {
            Presence[] presence = [.. operations.Select(operation => operation.IsOpen ? Presence.Open : Presence.Required)];
            _problem = LinearizationProblem.Create(operations, presence, nullIsAbsent);
            _search = new LinearizationSearch(_problem, options.MaxConfigurations);
        }

        LinearizabilityVerdict verdict = _search.Run(budget, maxSteps);
        var parts = new HistoryParts(operations, nullIsAbsent, _problem!, options.MaxConfigurations);
        (int First, int Last)? failing = null;
        if (verdict == LinearizabilityVerdict.Unknown && _search.DeepestEvent >= 0)
        {
            // If the search is stuck, there may be no way on, although trying all ways would take long.
            failing = parts.FindAround(_search.DeepestEvent, budget.Part(maxSteps));
            verdict = failing is null ? verdict : LinearizabilityVerdict.NotLinearizable;
        }

        IsOpen = verdict == LinearizabilityVerdict.Unknown && !_search.IsFull;
        switch (verdict)
        {
            case LinearizabilityVerdict.Unknown when _search.IsFull:
                UnknownReason = $"the limit of {options.MaxConfigurations} remembered configurations is reached";
                break;
            case LinearizabilityVerdict.Linearizable:
                Order = new KeyOrder(key, [.. _search.FindOrder(out _).Select(i => operations[i])]);
                break;
            case LinearizabilityVerdict.NotLinearizable:
                Violation = new FailureMinimizer(operations, parts, options).Run(_search, failing);
                break;
        }

        if (!IsOpen)
        {
            // The other keys may need the memory of a hard key's memo.
            _search = null;
            _problem = null;
        }
    }
}

/// <summary>Counts the steps of searches, and asks <see cref="LinearizabilityOptions.OutOfBudget"/> now and then.</summary>
internal sealed class LinearizationBudget(long maxSteps, Func<bool>? outOfBudget)
{
    /// <summary>Words of configurations between two questions. A word takes about a microsecond, or a few in hard histories.</summary>
    private const long WordsBetweenQuestions = 8192;

    private long _wordsSinceQuestion = WordsBetweenQuestions;
    private LinearizationBudget? _whole;
    private bool _isGivenUp;

    public long Used { get; private set; }

    /// <summary>Why the budget is used up; otherwise null.</summary>
    public string? Reason { get; private set; }

    /// <summary>A part of this budget. Its steps count for both.</summary>
    public LinearizationBudget Part(long maxSteps) => new(maxSteps, outOfBudget: null) { _whole = this };

    /// <summary>Takes steps. Returns false if none is left. A larger configuration, in words, makes a step longer.</summary>
    public bool TryTake(int words, int steps = 1)
    {
        if (_isGivenUp)
        {
            return false;
        }

        if (Used >= maxSteps)
        {
            return GiveUp($"the limit of {maxSteps} steps is reached");
        }

        _wordsSinceQuestion += words * steps;
        if (_wordsSinceQuestion >= WordsBetweenQuestions && outOfBudget is not null)
        {
            _wordsSinceQuestion = 0;
            if (outOfBudget())
            {
                return GiveUp("the budget, such as a time limit, is exhausted");
            }
        }

        if (_whole is not null && !_whole.TryTake(words, steps))
        {
            return GiveUp(_whole.Reason!);
        }

        Used += steps;
        return true;
    }

    private bool GiveUp(string reason)
    {
        _isGivenUp = true;
        Reason = reason;
        return false;
    }
}
