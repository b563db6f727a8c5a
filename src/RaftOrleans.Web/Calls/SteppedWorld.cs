using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>What a route below <c>/api/world</c> stops and steps: a whole simulated world, or one group of grains.</summary>
internal sealed class SteppedWorld
{
    public const string GroupName = "group";
    public const string GroupMeaning = "On grains, the group to hold or step; default 'default'.";

    private readonly ApiCall _call;
    private readonly IGroupHold? _hold;

    /// <param name="group">The group that the body names, or null.</param>
    public SteppedWorld(ApiCall call, string? group = null)
    {
        _call = call;
        Group = call.Query.Text(GroupName) ?? group ?? RaftApiOptions.DefaultGroup;
        _hold = (call.Lab as IRealTimeLab)?.HoldOf(Group);
    }

    public string Group { get; }

    /// <summary>Null in a world whose groups share their time.</summary>
    public string? HeldGroup => _hold is null ? null : Group;

    public IWorldClock Clock => _hold ?? WithVirtualTime("it cannot be stopped, stepped or sped up").Clock;

    public IWorldStepping Stepping => _hold ?? WithVirtualTime("what happens next cannot be chosen").Stepping;

    public IWorldStepping Recorded => WithVirtualTime("a run cannot be recorded").Stepping;

    /// <summary>The times of steps count from here: the start of a simulated world, or of a hold.</summary>
    public TimeSpan Origin => _hold?.Since ?? TimeSpan.Zero;

    /// <summary>Takes a step, and returns what it has done.</summary>
    public async Task<StepAccount?> TakeAsync(Func<Task> step)
    {
        StepAccount? account = await StepAccount.TakeAsync(_call.Lab, step, _call.Ended);
        return _hold?.LastStep is { } held
            ? StepAccount.Of(held with { Events = [.. held.Events.Select(one => one with { Time = one.Time - Origin })] })
            : account;
    }

    private ILab WithVirtualTime(string otherwise) => _call.Lab.Capabilities.VirtualTime
        ? _call.Lab
        : throw new ApiException(
            StatusCodes.Status501NotImplemented,
            $"the {_call.Lab.Capabilities.World} world runs in real time, so {otherwise}; start the host with --world simulated");
}
