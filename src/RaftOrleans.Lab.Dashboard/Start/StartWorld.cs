namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// The world in which the first screen explains Raft: five nodes in plain Raft, as the main part of the paper has it, in a time that is slow
/// enough to follow.
/// </summary>
internal static class StartWorld
{
    /// <summary>A heartbeat comes every two and a half seconds, and an election timer takes 7 to 15.</summary>
    public const double Speed = 0.02;

    /// <summary>The events of a first election are a few hundred.</summary>
    private const int MostEvents = 20_000;

    private const int EventsAtOnce = 10;

    private static readonly Lazy<string> Recording = new(static () => RunText.Write(Record()));

    /// <summary>A network that is slower than usual, so that a message is seen on its way while a timer runs down.</summary>
    public static SimulatedLabOptions Options { get; } = new()
    {
        Seed = 1,
        World = new WorldOptions { LatencyMin = TimeSpan.FromMilliseconds(5), LatencyMax = TimeSpan.FromMilliseconds(7) },
    };

    public static GroupSpecification Group { get; } = new()
    {
        Name = GroupSpecification.DefaultName,
        Nodes = PaperPreset.Nodes,
        Options = PaperPreset.PlainElections,
    };

    /// <summary>The same world, stopped at its first leader, as an address that opens it for one browser.</summary>
    public static RunAddress Address => new(Recording.Value, null, null, null);

    /// <summary>Creates the group in a new world, elects its first leader at once, and lets time run slowly from there.</summary>
    /// <param name="lab">A live world with <see cref="Options"/>.</param>
    public static async Task BeginAsync(ILab lab)
    {
        await lab.Clock.PauseAsync();
        await lab.CreateGroupAsync(Group);
        for (int events = 0; events < MostEvents && !IsReady(await lab.Group(Group.Name).GetStatusAsync()); events += EventsAtOnce)
        {
            await lab.Clock.StepAsync(EventsAtOnce);
        }

        await lab.Clock.SetSpeedAsync(Speed);
        await lab.Clock.ResumeAsync();
    }

    private static RunRecording Record()
    {
        RunRecording? run = null;
        SimulatedLab.Run(Options, async lab =>
        {
            await lab.CreateGroupAsync(Group);
            await lab.WaitUntilAsync(async () => IsReady(await lab.Group(Group.Name).GetStatusAsync()), TimeSpan.FromMinutes(1));
            run = await lab.GetRecordingAsync();
        });
        return run!;
    }

    /// <summary>Whether a node leads and all others have heard from it.</summary>
    private static bool IsReady(GroupStatus status) => !status.Leader.IsNone && status.Nodes.All(static node => node.CommitIndex > 0);
}
