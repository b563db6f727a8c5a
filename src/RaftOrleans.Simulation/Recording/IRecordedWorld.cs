namespace RaftOrleans.Simulation;

/// <summary>A world that records its commands, so that its run can be repeated.</summary>
internal interface IRecordedWorld
{
    /// <summary>Seed and commands so far: the whole run.</summary>
    /// <exception cref="LabException">More was done than is recorded.</exception>
    Task<RunRecording> GetRecordingAsync(CancellationToken cancellation = default);

    /// <summary>Seed and commands up to the latest known moment (<see cref="ClockStatus.End"/>), later than now after a rewind.</summary>
    /// <exception cref="LabException">More was done than is recorded.</exception>
    Task<RunRecording> GetKnownRunAsync(CancellationToken cancellation = default);
}

/// <summary>Gives the recording of a lab, if its world is an <see cref="IRecordedWorld"/>.</summary>
internal static class WorldRecordings
{
    /// <inheritdoc cref="IRecordedWorld.GetRecordingAsync"/>
    public static Task<RunRecording> GetRecordingAsync(this IWorldStepping stepping, CancellationToken cancellation = default) =>
        stepping is IRecordedWorld recorded ? recorded.GetRecordingAsync(cancellation) : Refuse(stepping);

    /// <inheritdoc cref="IRecordedWorld.GetKnownRunAsync"/>
    public static Task<RunRecording> GetKnownRunAsync(this IWorldStepping stepping, CancellationToken cancellation = default) =>
        stepping is IRecordedWorld recorded ? recorded.GetKnownRunAsync(cancellation) : Refuse(stepping);

    private static Task<RunRecording> Refuse(IWorldStepping stepping) => Task.FromException<RunRecording>(
        stepping.Refusal ?? new LabException(LabFailure.Unsupported, "this world does not record its commands"));
}
