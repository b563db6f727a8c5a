namespace RaftOrleans.Library;

/// <summary>A node that believed to lead when a cut was prepared.</summary>
/// <param name="Post">Hands the node an input on its own thread, in order. The input never runs if the process has ended.</param>
internal sealed record CutLeader(GroupSpecification Group, Action<Action<RaftNode, TimeSpan>> Post, long Life = 0);

/// <summary>The part of one silo in one attempt of a <see cref="ClusterCut"/>.</summary>
internal sealed class SiloCut(int attempt, IReadOnlyList<CutLeader> leaders, TimeProvider time, BackupRules rules)
{
    public static readonly TimeSpan ConfirmWithin = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);

    /// <summary>The holds that had begun when this silo answered. A later one may have missed the common moment.</summary>
    private LogPosition?[]? _held;
    private bool _isReleased;

    public int Attempt => attempt;

    public async Task HoldAsync(TimeSpan hold)
    {
        if (!_isReleased)
        {
            _held = await AskAsync([.. leaders], (_, core, now) => core.CommitHold.Begin(hold, now));
        }
    }

    public async Task<List<(CutLeader Leader, GroupImage Image)>> ReleaseAsync()
    {
        (LogPosition?[]? held, _isReleased) = (_held, true);
        HeldState?[] states = await AskAsync([.. leaders], (place, core, now) => core.CommitHold.Release(held?[place], now));
        (CutLeader Leader, HeldState State)[] open =
            [.. leaders.Zip(states).Where(one => one.Second is { } state && rules.IsHoldGood(state.HasAdvanced)).Select(static one => (one.First, one.Second!))];
        List<(CutLeader, GroupImage)> confirmed = [];
        long began = time.GetTimestamp();
        for (TimeSpan pause = FirstPause; open.Length > 0 && time.GetElapsedTime(began) + pause < ConfirmWithin; pause *= 1.5)
        {
            await Task.Delay(pause, time);
            (CutLeader Leader, HeldState State)[] asked = open;
            bool?[] verdicts = await AskAsync([.. asked.Select(static one => one.Leader)], (place, core, _) => core.CommitHold.HasLedThrough(asked[place].State));
            confirmed.AddRange(asked.Where((_, place) => verdicts[place] == true).Select(static one => (one.Leader, one.State.Image)));
            open = [.. asked.Where((_, place) => verdicts[place] is null)];
        }

        return confirmed;
    }

    /// <returns>The answer of each node, or the default if it has not answered in time.</returns>
    private async Task<T?[]> AskAsync<T>(CutLeader[] nodes, Func<int, RaftNode, TimeSpan, T?> ask)
    {
        Task<T?>[] answers = [.. nodes.Select((node, place) =>
        {
            TaskCompletionSource<T?> answer = new();
            node.Post((core, now) => answer.SetResult(ask(place, core, now)));
            return answer.Task;
        })];
        await ClusterCut.CompletesAsync(Task.WhenAll(answers), AnswerWithin, time);
        return Array.ConvertAll(answers, static answer => answer.IsCompleted ? answer.Result : default);
    }
}
