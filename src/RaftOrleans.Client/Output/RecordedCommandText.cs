using System.Text.RegularExpressions;

namespace RaftOrleans.Client;

/// <summary>Prints a command of a saved run. The text of a record names only the type of its bytes and arrays, so their content is filled in.</summary>
internal static partial class RecordedCommandText
{
    private static readonly StateMachineRegistry Machines = new();

    public static string Of(WorldCommand command, RunRecording recording)
    {
        if (command is WorldCommand.Inject inject)
        {
            return $"Inject {{ Group = {inject.Group}, Fault = {inject.Fault.Step.Key} {inject.Fault.EventAt(default)?.Details} }}";
        }

        string? content = command switch
        {
            WorldCommand.Propose propose => Describe(propose.Command),
            WorldCommand.Request { Asked: SessionCommandRequest asked } => Describe(asked.Command),
            WorldCommand.Request { Asked: NamedCommandRequest asked } => Describe(asked.Command),
            WorldCommand.Read read => Plural.Of(read.Query.Length, "byte"),
            WorldCommand.Partition partition => string.Join(" | ", partition.Sides.Select(static side => string.Join(' ', side))),
            _ => null,
        };
        return content is null ? $"{command}" : TypeOfContent().Replace($"{command}", _ => content, 1);

        string Describe(ReadOnlyMemory<byte> bytes)
        {
            string machine = recording.Commands.Select(static recorded => recorded.Command).OfType<WorldCommand.CreateGroup>()
                .LastOrDefault(created => created.Group == command.Group)?.Specification.StateMachine ?? StateMachineRegistry.KeyValue;
            return Machines.Names.Contains(machine)
                ? LogLines.Of(new LogEntry(1, 1, default, EntryKind.Command, bytes), Machines.Create(machine), isCommitted: false).Command
                : Plural.Of(bytes.Length, "byte");
        }
    }

    [GeneratedRegex(@"System\.(?:Byte\[\]|Int32\[\]\[\]|ReadOnlyMemory<Byte>\[\d+\])", RegexOptions.NonBacktracking)]
    private static partial Regex TypeOfContent();
}
