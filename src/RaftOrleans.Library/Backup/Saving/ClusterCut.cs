namespace RaftOrleans.Library;

/// <summary>One attempt to take the images of several groups at one moment.</summary>
/// <remarks>
/// <para>1. Each silo finds its leaders. If a group has none, the attempt ends before anything pauses.</para>
/// <para>2. All leaders hold their commits. A hold runs out by itself.</para>
/// <para>3. When all silos have answered, they release the holds. So there was a moment at which all held.</para>
/// <para>4. A leader's image counts if it has committed nothing between hold and release, and a quorum confirms its term afterwards. It is then exactly what
/// clients could have seen at that moment.</para>
/// </remarks>
internal static class ClusterCut
{
    private const int MaxNamed = 3;

    private static readonly TimeSpan PrepareWithin = TimeSpan.FromSeconds(2);

    public static async Task<CutResult> RunAsync(CutRequest request, Func<string, IBackupSilo> siloOf, TimeProvider time)
    {
        IBackupSilo[] all = [.. request.Silos.Keys.Select(siloOf)];
        string[]?[] led = await Task.WhenAll(all.Select(silo => OrNullAsync(silo.PrepareAsync(request.Attempt, request.Groups), PrepareWithin, time)));
        if (Missing(request, led.SelectMany(static groups => groups ?? [])) is { } leaderless)
        {
            return new CutResult([], $"no leader answers for {leaderless}", HasHeld: false);
        }

        IBackupSilo[] leading = [.. all.Where((_, place) => led[place] is [_, ..])];
        Task holding = Task.WhenAll(leading.Select(silo => silo.HoldAsync(request.Attempt, request.Hold)));

        // An idle group is not disturbed by a hold that runs out, so a late answer is worth waiting for.
        bool haveHeld = await CompletesAsync(holding, PrepareWithin, time);
        CutGroup[]?[] released =
            await Task.WhenAll(leading.Select(silo => OrNullAsync(silo.ReleaseAsync(request.Attempt), SiloCut.ConfirmWithin + PrepareWithin, time)));
        CutGroup[] groups = [.. released.SelectMany(static groups => groups ?? []).DistinctBy(static group => group.Specification.Name)];
        string? obstacle = !haveHeld ? "a silo does not answer in time"
            : Missing(request, groups.Select(static group => group.Specification.Name)) is { } moved
                ? $"the silos answer too slowly, or the leader changes, for {moved}"
            : null;
        return new CutResult(obstacle is null ? groups : [], obstacle, HasHeld: true);
    }

    /// <summary>Names the first of some groups.</summary>
    public static string NameSome(IReadOnlyCollection<string> groups) =>
        $"group{(groups.Count == 1 ? "" : "s")} {string.Join(", ", groups.Take(MaxNamed).Select(static name => $"'{name}'"))}"
        + (groups.Count > MaxNamed ? FormattableString.Invariant($" and {groups.Count - MaxNamed} more") : "");

    /// <returns>False if the task has timed out, or has failed as a call can.</returns>
    public static async Task<bool> CompletesAsync(Task task, TimeSpan within, TimeProvider time)
    {
        try
        {
            await task.WaitAsync(within, time);
            return true;
        }
        catch (Exception failure) when (failure is TimeoutException or LabException)
        {
            return false;
        }
    }

    private static async Task<T?> OrNullAsync<T>(Task<T> call, TimeSpan within, TimeProvider time)
        where T : class => await CompletesAsync(call, within, time) ? await call : null;

    private static string? Missing(CutRequest request, IEnumerable<string> found) =>
        request.Groups.Except(found, StringComparer.Ordinal).ToArray() is [_, ..] missing ? NameSome(missing) : null;
}
