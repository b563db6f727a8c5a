namespace RaftOrleans.Lab;

/// <summary>Clients of a running group whose operations are recorded and judged: manual ones and a load. Memory is bounded.</summary>
internal sealed class LiveClients(ILab lab, ILabGroup group)
{
    /// <summary>The client number of manual operations; those of the load are 1, 2, 3, ...</summary>
    public const long ByHand = 0;

    internal const string NothingDone =
        "no operations have been recorded yet; use the Data page or switch the load on (the Write button and the C key are not recorded)";

    private static readonly TimeSpan Within = LabGroupSessions.DefaultWithin;

    private readonly Lock _lock = new();
    private readonly ManualHistory _hand = new(lab, group);
    private ClientLoad? _load;
    private JudgedHistory? _before;
    private JudgedHistory? _failed;
    private long _judgedBefore;
    private long _undecided;

    /// <summary>A short name for a key: those of the load begin with what sets them apart from all others.</summary>
    public static string ShortNameOf(string key) => ClientLoad.ShortNameOf(key);

    public bool IsLoadRunning => _load is { Ended.IsCompleted: false };

    /// <summary>Switches the load on; nothing happens where it runs.</summary>
    /// <exception cref="LabException">An option is out of range, or the group replicates something that has no keys.</exception>
    public async Task StartLoadAsync(LoadOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new LoadOptions();
        options.Validate().ThrowIfAny();
        await KeyValueOnly.RequireAsync(lab, group, cancellation);
        lock (_lock)
        {
            if (!IsLoadRunning)
            {
                // Another load may have used the same group before this program began.
                _load = new ClientLoad(lab, group, options, $"{ClientLoad.Prefix}{Guid.NewGuid():N}"[..9]);
            }
        }
    }

    /// <summary>Switches the load off; its clients end after the operation they are at.</summary>
    public void StopLoad() => _load?.Stop();

    /// <param name="function">What: anything but a read.</param>
    /// <param name="value">The value as JSON; null for a delete.</param>
    /// <param name="expected">Of a compare-and-set: what the key has to hold, as JSON; null for an absent key.</param>
    /// <exception cref="ArgumentException">The store does not take such a key or value; the message is for people.</exception>
    /// <exception cref="LabException">The group has no keys, or the session is not allowed.</exception>
    public async Task<ClientAnswer> WriteAsync(
        OperationFunction function,
        string key,
        string? value = null,
        string? expected = null,
        NodeId? via = null,
        SessionCommand? place = null,
        CancellationToken cancellation = default)
    {
        await KeyValueOnly.RequireAsync(lab, group, cancellation);
        Operation call = OperationRecorder.Call(
            ByHand, function, key, value is null ? null : CanonicalJson.Canonicalize(value), expected is null ? null : CanonicalJson.Canonicalize(expected));
        CommandOptions options = new() { Via = via, Within = Within, Session = place };
        WriteResult result = await _hand.Recorder.WriteAsync(call, options, cancellation);
        return result switch
        {
            { Answer.Status: KeyValueStatus.Ok or KeyValueStatus.NotFound } => new ClientAnswer(OperationOutcome.Ok, $"{result.Words}"),
            { Outcome: WriteOutcome.Unknown } => new ClientAnswer(OperationOutcome.Info, $"{result.Words}"),
            { Answer: { } answer } => new ClientAnswer(OperationOutcome.Fail, answer.Describe()),
            _ => new ClientAnswer(OperationOutcome.Fail, $"{result.Words}"),
        };
    }

    /// <summary>Reads by hand. Only what promises to be linearizable becomes a part of the history.</summary>
    /// <param name="rests">The consistency of the read; its query is ignored.</param>
    /// <exception cref="ArgumentException">The store does not take such a key; the message is for people.</exception>
    /// <exception cref="LabException">The group has no keys, or the node cannot be asked.</exception>
    public async Task<ClientAnswer> ReadAsync(string key, ReadRequest rests, NodeId? via = null, CancellationToken cancellation = default)
    {
        if (rests.Consistency is ReadConsistency.Linearizable or ReadConsistency.Lease)
        {
            await KeyValueOnly.RequireAsync(lab, group, cancellation);
            ReadResult read = await _hand.Recorder.ReadAsync(ByHand, key, rests.Consistency, via, Within, cancellation);
            return new ClientAnswer(read.Answered is null ? OperationOutcome.Fail : OperationOutcome.Ok, $"{read.Words}", read.Json);
        }

        KeyValueRead found = await new KeyValueClient(lab, ManualLab.For(lab, group).Group).GetAsync(key, rests, via, Within, cancellation);
        return found.IsAnswered
            ? new ClientAnswer(OperationOutcome.Ok, found.Describe(), found.Value)
            : new ClientAnswer(OperationOutcome.Fail, found.Answer.Describe(group.Name, via));
    }

    /// <summary>Judges what has happened so far. Used by one caller at a time.</summary>
    public async Task<ClientHistory> JudgeAsync(CancellationToken cancellation = default)
    {
        JudgedHistory hand = await _hand.JudgeAsync(cancellation);
        List<JudgedHistory> shown = [hand];
        long judged = _judgedBefore + hand.Judged;
        if (_before is { } before)
        {
            shown.Add(before);
        }

        ClientLoad? load = _load;
        IReadOnlyList<HistoryPart> parts = load?.Parts ?? [];
        foreach (HistoryPart part in parts)
        {
            // Looked at before it is judged, so that nothing comes after.
            bool isOver = !ReferenceEquals(part, parts[^1]) && part.IsQuiet;
            JudgedHistory now = part.Judge();
            judged += now.Judged;
            shown.Add(now);
            if (isOver)
            {
                // Its verdict is kept, and its operations until the next one is over.
                load!.Forget(part);
                _before = now;
                _judgedBefore += now.Judged;
                _undecided += now.Result.Verdict == LinearizabilityVerdict.Unknown ? now.Judged : 0;
            }
        }

        _failed ??= shown.Find(one => one.Result.Verdict == LinearizabilityVerdict.NotLinearizable);
        if (_failed is not null && !shown.Contains(_failed))
        {
            shown.Add(_failed);
        }

        return new ClientHistory(
            [.. shown.SelectMany(one => one.Operations).OrderBy(operation => operation.Call)],
            [.. shown.SelectMany(one => one.Result.Orders)],
            _failed?.Result.Violation?.Operations ?? [],
            Check(shown, judged, _hand),
            IsLoadRunning);
    }

    private PropertyCheck Check(List<JudgedHistory> shown, long judged, ManualHistory hand)
    {
        if (_failed?.Result.Violation is { } violation)
        {
            Violation found = HistoryWords.ViolationOf(violation, byHand: ByHand);
            return new PropertyCheck(SafetyProperty.Linearizability, CheckState.Violated, $"at {found.Time.TotalSeconds:0.000} s", found);
        }

        string? undecided = _undecided > 0 || shown.Exists(one => one.Result.Verdict == LinearizabilityVerdict.Unknown)
            ? "part of the history could not be checked: many operations have an unknown outcome"
            : null;
        string others = hand.Others.Count == 0
            ? ""
            : $"; not checked, because other clients write them too: {string.Join(", ", hand.Others)}";
        string full = hand.IsFull ? "; further manual operations are not checked, because there are too many" : "";
        int recorded = shown.Sum(static one => one.Operations.Count);
        string nothing = recorded == 0
            ? NothingDone
            : $"{Plural.Of(recorded, "operation")} cannot be judged yet, because a key's value is known only after an acknowledged set";
        return new PropertyCheck(
            SafetyProperty.Linearizability,
            judged == 0 || undecided is not null ? CheckState.Unsure : CheckState.Holds,
            (judged == 0 ? nothing : undecided ?? $"one order explains all {judged} operations of these clients")
                + others + full);
    }
}

/// <param name="Value">Of a read: the value as JSON; null for an absent key or no answer.</param>
internal sealed record ClientAnswer(OperationOutcome Outcome, string Words, string? Value = null);

/// <summary>The latest operations of the <see cref="LiveClients"/>, and whether they are linearizable.</summary>
/// <param name="Operations">The latest operations, in the order of their calls; times are ticks of the world's time.</param>
/// <param name="Orders">Orders that explain the answers, key by key: where each operation took effect.</param>
/// <param name="Failing">The smallest part that no order explains; empty where there is none.</param>
internal sealed record ClientHistory(
    IReadOnlyList<Operation> Operations,
    IReadOnlyList<KeyOrder> Orders,
    IReadOnlyList<Operation> Failing,
    PropertyCheck Check,
    bool IsLoadRunning)
{
    public static ClientHistory Empty { get; } = new(
        [], [], [], new PropertyCheck(SafetyProperty.Linearizability, CheckState.Unsure, LiveClients.NothingDone), false);
}
