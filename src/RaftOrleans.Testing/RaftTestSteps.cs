using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RaftOrleans.Verification;

namespace RaftOrleans.Testing;

/// <summary>Steps a held group. A step delivers one message, finishes one write or fires one timer: whichever is due first.</summary>
/// <remarks>
/// The first step holds the group. Limits count the group's time, so a slow machine cannot change a result. A wait that passes its limit
/// throws a <see cref="TimeoutException"/> with the status of the nodes.
/// </remarks>
public sealed class RaftTestSteps
{
    private readonly RaftTestGroup _group;

    /// <summary>The time tells them from the events of a later hold, whose numbers begin again.</summary>
    private readonly ConcurrentQueue<(long Id, TimeSpan At)> _delayed = [];

    internal RaftTestSteps(RaftTestGroup group) => _group = group;

    /// <summary>How much of the group's time a wait may take; default 10 s.</summary>
    public TimeSpan Limit { get; set; } = ScenarioStep.DefaultWithin;

    internal long Taken { get; private set; }

    private GroupHold Hold => _group.Lab.HoldOf(_group.Name);

    /// <summary>Stops the group's time. Its messages and writes wait for steps from now on.</summary>
    public Task HoldAsync() => Hold.PauseAsync();

    /// <summary>Lets the group run by itself again.</summary>
    public Task ResumeAsync() => Hold.ResumeAsync();

    /// <summary>Steps until the status meets a condition, which it checks at once and after each step.</summary>
    /// <param name="description">Names the condition after a timeout. The compiler sets it to the condition's code.</param>
    public Task<GroupStatus> UntilAsync(
        Func<GroupStatus, bool> condition, [CallerArgumentExpression(nameof(condition))] string description = "") =>
        FindAsync(description, async () => await _group.GetStatusAsync() is var status && condition(status) ? status : null);

    /// <summary>Steps until a node has answered a call such as <see cref="RaftTestGroup.SetOnAsync"/>.</summary>
    /// <param name="description">Names the call after a timeout. The compiler sets it to the call's code.</param>
    public Task<T> UntilAnsweredAsync<T>(Task<T> call, [CallerArgumentExpression(nameof(call))] string description = "") =>
        FindAsync($"the answer to {description}", () => Task.FromResult(call.IsCompleted ? call : null)).Unwrap();

    /// <summary>Steps until such an event is pending, and returns it before it happens. It skips delayed messages.</summary>
    /// <inheritdoc cref="UntilAsync"/>
    public Task<PendingStep> UntilPendingAsync(
        Func<PendingStep, bool> condition, [CallerArgumentExpression(nameof(condition))] string description = "") =>
        FindAsync(description, async () => (await GetPendingAsync())
            .FirstOrDefault(step => !_delayed.Contains((step.Id, step.At)) && condition(step)));

    /// <summary>Lets some of the group's time pass.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, or longer than a day.</exception>
    public async Task<GroupStatus> ForAsync(TimeSpan time)
    {
        await TryFindAsync(time, static () => Task.FromResult<object?>(null));
        return await _group.GetStatusAsync();
    }

    /// <summary>The messages in flight, the unfinished writes and the timers, in the order in which they are due.</summary>
    public Task<IReadOnlyList<PendingStep>> GetPendingAsync() => Hold.GetPendingAsync();

    /// <summary>Delivers a pending message, or finishes a write, ahead of all others.</summary>
    public Task DeliverAsync(PendingStep step) => Hold.DeliverAsync(IdOf(step));

    /// <summary>Loses a pending message.</summary>
    public Task DropAsync(PendingStep message) => Hold.DropAsync(IdOf(message));

    /// <summary>Copies a pending message, and returns the copy.</summary>
    public Task<PendingStep> DuplicateAsync(PendingStep message) => Hold.DuplicateAsync(IdOf(message));

    /// <summary>Sets a pending message aside for an hour, and returns it for a later <see cref="DeliverAsync"/>.</summary>
    public async Task<PendingStep> DelayAsync(PendingStep message)
    {
        PendingStep delayed = await Hold.HoldAsync(IdOf(message), IWorldStepping.LongestHold);
        _delayed.Enqueue((delayed.Id, delayed.At));
        return delayed;
    }

    /// <summary>Fires the timer of a node now. Only its own clock jumps ahead.</summary>
    public Task FireAsync(NodeStatus node) => Hold.FireAsync(_group.Name, node.Id);

    /// <summary>The first violation of each of Raft's safety properties. Its time counts from the start of the group.</summary>
    /// <exception cref="InvalidOperationException">Some steps were not judged, because the group has run by itself.</exception>
    public async Task<IReadOnlyList<Violation>> GetViolationsAsync()
    {
        HoldState state = await Hold.SteerAsync(new HoldOrder(HoldVerb.Look), CancellationToken.None);
        IReadOnlyList<Violation> violations = state.Violations ?? throw new InvalidOperationException(
            $"group '{_group.Name}' is not judged, because it has run by itself or lost a silo; use CreateHeldGroupAsync");
        return await GroupReport.ExplainAsync(_group.Lab.Group(_group.Name), violations, state.Since ?? state.Now);
    }

    private long IdOf(PendingStep step) => step.Group == _group.Name
        ? step.Id
        : throw new ArgumentException($"the event belongs to group '{step.Group}', not to '{_group.Name}'", nameof(step));

    private async Task<T> FindAsync<T>(string what, Func<Task<T?>> find)
        where T : class => await TryFindAsync(Limit, find) ?? throw new TimeoutException(
        $"Group '{_group.Name}' was stepped for {Limit.TotalSeconds:0.###} s of its time without reaching {what}.\n"
        + await GroupReport.WriteAsync(_group.Lab, _group.Name, CancellationToken.None)
        + await DescribeDelayedAsync());

    /// <summary>A wait often times out because the test has set aside the message that it needs.</summary>
    private async Task<string> DescribeDelayedAsync()
    {
        string[] delayed = [.. (await GetPendingAsync()).Where(step => _delayed.Contains((step.Id, step.At))).Select(step => step.What)];
        return delayed.Length == 0 ? "" : GroupReport.Section("Messages that the test has delayed", delayed);
    }

    private async Task<T?> TryFindAsync<T>(TimeSpan time, Func<Task<T?>> find)
        where T : class
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, TimeSpan.FromDays(1));
        GroupHold hold = Hold;
        HoldState start = await hold.SteerAsync(new HoldOrder(HoldVerb.Pause), CancellationToken.None);
        HoldOrder step = new(HoldVerb.Step) { Until = start.Now + time };
        T? found = await find();
        while (found is null && (await hold.SteerAsync(step, CancellationToken.None)).Step is not null)
        {
            Taken++;
            found = await find();
        }

        return found;
    }
}
