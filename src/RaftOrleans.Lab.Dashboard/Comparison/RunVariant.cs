using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>What differs in the second run of a comparison.</summary>
/// <param name="Seed">Another seed; null for the same.</param>
/// <param name="Options">Other values by their names, as <c>--set</c> takes them.</param>
internal sealed partial record RunVariant(long? Seed, IReadOnlyList<KeyValuePair<string, string>> Options)
{
    internal const string VariantName = "variant";
    internal const string SeedParameter = "seed2";
    internal const string OptionsParameter = "with";

    public static RunVariant Same { get; } = new(null, []);

    private IEnumerable<string> Settings => Options.Select(static option => $"{option.Key}={option.Value}");

    /// <summary>Reads it from an address. <see cref="AddressCheck"/> reports the invalid parts.</summary>
    public static RunVariant From(Func<string, string?> parameter) => new(
        AddressValues.Whole(parameter(SeedParameter)),
        [
            .. Split(parameter(OptionsParameter) ?? "").Where(static option => option.Length == 2)
                .Select(static option => KeyValuePair.Create(option[0], option[1])),
        ]);

    /// <summary>The name and the value of each option. A value such as <c>10,000</c> keeps its comma.</summary>
    internal static IEnumerable<string[]> Split(string options) =>
        NextOption().Split(options).Where(static option => option.Length > 0)
            .Select(static option => option.Split('=', 2, StringSplitOptions.TrimEntries));

    public IEnumerable<KeyValuePair<string, string?>> ToParameters() =>
    [
        new(SeedParameter, Seed?.ToString()),
        new(OptionsParameter, Options.Count == 0 ? null : string.Join(',', Settings)),
    ];

    /// <summary>A scenario with this seed and these options.</summary>
    /// <exception cref="LabException">An option is unknown or out of its range.</exception>
    public Scenario ApplyTo(Scenario scenario)
    {
        IReadOnlyList<SettingValue> settings = ScenarioChanges.Read(scenario, Settings);
        return ScenarioChanges.Apply(scenario, isOff: false, settings) with { Seed = Seed ?? scenario.Seed };
    }

    /// <summary>
    /// Repeats the commands of a run, each at its time, in a world with this seed and these options. A command that cannot be done there is
    /// left out, such as the delivery of a message that was never sent.
    /// </summary>
    /// <exception cref="LabException">An option is unknown or out of its range.</exception>
    internal async ValueTask<RunRecording> ApplyToAsync(RunRecording run, StateMachineRegistry machines, Breaks breaks)
    {
        RunRecording begin = run with { Seed = Seed ?? run.Seed, Commands = [], Events = 0, Time = TimeSpan.Zero };
        OpenedRun other = OpenedRun.Open(begin, machines: machines);
        foreach (RecordedCommand recorded in run.Commands)
        {
            await AdvanceAsync(other.World, recorded.AfterEvents, recorded.At, breaks);
            WorldCommand changed = Change(recorded.Command);
            try
            {
                other.Do(changed);
            }
            catch (LabException) when (recorded.Command is not WorldCommand.CreateGroup)
            {
                // The other run has come to another state.
            }
        }

        await AdvanceAsync(other.World, run.Events, run.Time, breaks);
        return other.Recording;
    }

    /// <summary>Runs a world up to a moment. As long as both runs are the same, it ends between the same two events.</summary>
    private static async ValueTask AdvanceAsync(World world, long events, TimeSpan time, Breaks breaks)
    {
        while (world.NextEvent < time || (world.NextEvent == time && world.Events < events))
        {
            world.Step();
            if (breaks.IsDue())
            {
                await breaks.TakeAsync();
            }
        }

        world.AdvanceTo(time);
    }

    private WorldCommand Change(WorldCommand command) => command switch
    {
        _ when Options is [] => command,
        WorldCommand.CreateGroup create => create with { Specification = Change(create.Specification) },
        WorldCommand.ChangeOptions change => change with
        {
            Options = Change(new GroupSpecification { Name = change.Group, Options = change.Options }).Options,
        },
        _ => command,
    };

    private GroupSpecification Change(GroupSpecification group) => ScenarioChanges.ApplyToGroup(group, Settings);

    [GeneratedRegex(",(?![0-9])", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex NextOption();
}
