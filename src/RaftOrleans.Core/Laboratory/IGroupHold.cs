namespace RaftOrleans.Core;

/// <summary>Holds and steps one group of a lab in real time, with the calls that stop and step a whole simulated world.</summary>
internal interface IGroupHold : IWorldClock, IWorldStepping
{
    /// <summary>When the hold began, as of the latest call.</summary>
    TimeSpan Since { get; }

    /// <summary>The step by hand that has led to the moment of the latest call, or null.</summary>
    WatchedStep? LastStep { get; }
}

/// <summary>Finds what stops and steps a group: its hold, or else the controls of its whole world.</summary>
internal static class GroupHolds
{
    public static IWorldClock ClockOf(this ILab lab, string group) => (lab as IRealTimeLab)?.HoldOf(group) ?? lab.Clock;

    public static IWorldStepping SteppingOf(this ILab lab, string group) => (lab as IRealTimeLab)?.HoldOf(group) ?? lab.Stepping;
}
