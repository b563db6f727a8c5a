using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>The kind of the world, and its clock.</summary>
/// <param name="World"><c>simulated</c> or <c>orleans</c>.</param>
/// <param name="VirtualTime">Whether time can be stopped, stepped and sped up.</param>
/// <param name="Silos">Whether nodes live on silos that have names.</param>
/// <param name="Storage">How the nodes' disks are made, and what they do not survive.</param>
/// <param name="NowMs">The world's time in milliseconds.</param>
/// <param name="IsPaused">Whether it stands still; null where time is real.</param>
/// <param name="Speed">Virtual seconds per second of the wall clock; null where time is real.</param>
/// <param name="Events">Events handled so far; null where time is real.</param>
/// <param name="Seed">The seed of the world; null where time is real.</param>
internal sealed record WorldAnswer(
    string World, bool VirtualTime, bool Silos, string Storage, double NowMs, bool? IsPaused, double? Speed, long? Events, long? Seed)
{
    /// <summary>What happened; only in the answer to a step.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StepReportAnswer? Report { get; init; }

    /// <summary>The held group of grains. Times and events then count from the start of its hold.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Group { get; init; }
}

/// <summary>The speed of virtual time.</summary>
/// <param name="Speed">Virtual seconds per second of the wall clock; 0.001 to 1,000,000.</param>
internal sealed record SpeedRequest([Allowed(0.001, 1_000_000)] double Speed);

/// <summary>The length of a step.</summary>
/// <param name="Events">How many events; 1 to 1,000,000, default 1.</param>
internal sealed record StepRequest([Allowed(1, 1_000_000)] int Events = 1);

/// <summary>All pending events of a simulated world.</summary>
/// <param name="NowMs">The virtual time in milliseconds.</param>
/// <param name="Pending">The events, in order.</param>
internal sealed record PendingAnswer(double NowMs, [property: JsonRequired] IReadOnlyList<PendingRow> Pending);

/// <summary>A pending event of a simulated world.</summary>
/// <param name="Id">Its number, the same in every repetition of the run.</param>
/// <param name="AtMs">When it happens if nobody interferes, in milliseconds of virtual time.</param>
/// <param name="Kind"><c>message</c>, <c>timer</c>, <c>disk_sync</c> or <c>action</c>.</param>
/// <param name="Group">The group of the node, or null.</param>
/// <param name="Node">The node that it happens to, or null.</param>
/// <param name="From">The sender of a message, or null.</param>
/// <param name="What">The message in words, or what else it is.</param>
/// <param name="IsLost">Whether the message will not arrive: its link was cut, or its receiver does not run.</param>
internal sealed record PendingRow(
    long Id, double AtMs, string Kind, string? Group, [property: Numbered] string? Node, [property: Numbered] string? From, string What, bool IsLost)
{
    public static PendingRow Of(PendingStep step, bool isNumbered = false) => new(
        step.Id,
        step.At.TotalMilliseconds,
        step.Kind,
        step.Group.Length == 0 ? null : step.Group,
        Names.NodeOrNull(step.Node, isNumbered),
        Names.NodeOrNull(step.From, isNumbered),
        Names.InSentence(step.What, isNumbered),
        step.IsLost);
}

/// <summary>A pending event.</summary>
/// <param name="Event">Its number.</param>
internal sealed record PendingRequest([Allowed(1, long.MaxValue)] long Event);

/// <summary>A message to delay.</summary>
/// <param name="Event">Its number. The delayed message gets a new one, which the answer names.</param>
/// <param name="ByMs">The delay in milliseconds of virtual time: above 0, at most an hour, which is also the default.</param>
internal sealed record HoldRequest([Allowed(1, long.MaxValue)] long Event, [Allowed(0, Milliseconds.Hour)] double ByMs = Milliseconds.Hour);

/// <summary>One node of a group.</summary>
/// <param name="Node"><c>n1</c>, <c>n2</c>, ...</param>
internal sealed record FireRequest([Node(NodeAttribute.One)] string Node, string Group = "default");

/// <summary>A moment of virtual time.</summary>
/// <param name="TimeMs">Milliseconds since the world began; 0 to 30 days.</param>
internal sealed record SeekRequest([Allowed(0, 30 * Milliseconds.Day)] double TimeMs);

/// <summary>The clock of a world after a step.</summary>
/// <param name="NowMs">The virtual time in milliseconds.</param>
/// <param name="IsPaused">Whether it stands still, which it does after a step.</param>
/// <param name="Events">Events handled so far.</param>
/// <param name="Step">What was delivered or lost, or null where the step was something else.</param>
/// <param name="Report">What happened, at which nodes, and what it changed.</param>
internal sealed record StepAnswer(double NowMs, bool IsPaused, long Events, PendingRow? Step, StepReportAnswer? Report = null)
{
    /// <summary>The held group of grains. Times and events then count from the start of its hold.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Group { get; init; }
}
