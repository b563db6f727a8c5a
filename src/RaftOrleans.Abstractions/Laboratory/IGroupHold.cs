namespace RaftOrleans.Lab;

/// <summary>Holds and steps one group of a lab in real time, with the calls that stop and step a whole simulated world.</summary>
internal interface IGroupHold : IWorldClock, IWorldStepping
{
    /// <summary>When the hold began, as of the latest call.</summary>
    TimeSpan Since { get; }

    /// <summary>The step by hand that has led to the moment of the latest call, or null.</summary>
    WatchedStep? LastStep { get; }
}

/// <summary>A lab with one held group, whose time passes only while a script waits for it.</summary>
internal interface IExactLab : ILab
{
    /// <summary>Runs a script, and steps the group whenever the script cannot continue.</summary>
    /// <exception cref="LabException">A silo does not answer, or the group is gone. The script is then left where it is.</exception>
    Task<T> DriveAsync<T>(Func<Task<T>> script, CancellationToken cancellation);

    /// <summary>Waits for something outside the group, whose time stands still meanwhile.</summary>
    Task<T> OutsideAsync<T>(Func<Task<T>> call);

    /// <summary>Checks a condition after every step. It must neither change the group nor take its time.</summary>
    Task WatchUntilAsync(Func<Task<bool>> condition, TimeSpan within);

    /// <summary>Turns the group into an ordinary one, which runs by itself.</summary>
    Task KeepGroupAsync();
}

/// <summary>Finds what stops and steps a group: its hold, or else the controls of its whole world.</summary>
internal static class GroupHolds
{
    public static IWorldClock ClockOf(this ILab lab, string group) => (lab as IRealTimeLab)?.HoldOf(group) ?? lab.Clock;

    public static IWorldStepping SteppingOf(this ILab lab, string group) => (lab as IRealTimeLab)?.HoldOf(group) ?? lab.Stepping;
}
