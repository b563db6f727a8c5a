using System.Text.Json.Serialization;

namespace RaftOrleans.Simulation;

/// <summary>
/// How recordings are written, made by the compiler. Otherwise the program finds it out at the first one, and a page in a browser stands still
/// for most of a second when its user stops time.
/// </summary>
/// <remarks>The compiler needs other names for the commands that are named like a <see cref="Fault"/>.</remarks>
[JsonSerializable(typeof(RunRecording))]
[JsonSerializable(typeof(WorldCommand.Campaign), TypeInfoPropertyName = "CampaignCommand")]
[JsonSerializable(typeof(WorldCommand.Clog), TypeInfoPropertyName = "ClogCommand")]
[JsonSerializable(typeof(WorldCommand.Cut), TypeInfoPropertyName = "CutCommand")]
[JsonSerializable(typeof(WorldCommand.Duplicate), TypeInfoPropertyName = "DuplicateCommand")]
[JsonSerializable(typeof(WorldCommand.Heal), TypeInfoPropertyName = "HealCommand")]
[JsonSerializable(typeof(WorldCommand.Isolate), TypeInfoPropertyName = "IsolateCommand")]
[JsonSerializable(typeof(WorldCommand.Mend), TypeInfoPropertyName = "MendCommand")]
[JsonSerializable(typeof(WorldCommand.Partition), TypeInfoPropertyName = "PartitionCommand")]
[JsonSerializable(typeof(WorldCommand.Shape), TypeInfoPropertyName = "ShapeCommand")]
[JsonSerializable(typeof(WorldCommand.Slow), TypeInfoPropertyName = "SlowCommand")]
[JsonSerializable(typeof(WorldCommand.StepDown), TypeInfoPropertyName = "StepDownCommand")]
[JsonSerializable(typeof(WorldCommand.Wipe), TypeInfoPropertyName = "WipeCommand")]
internal sealed partial class RunJson : JsonSerializerContext;
