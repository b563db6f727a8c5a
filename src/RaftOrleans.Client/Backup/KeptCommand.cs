using System.CommandLine;
using RaftOrleans.Storage;

namespace RaftOrleans.Client;

/// <summary><c>kept</c>.</summary>
internal sealed class KeptCommand : ICommandGroup
{
    private readonly Argument<string> _directory = new("directory") { Description = "The data directory of a silo" };

    private readonly Option<string?> _delete =
        new("--delete") { Description = "Delete the item with this name, although it may be the last copy", HelpName = "name" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        Command kept = new("kept", "List the data that a silo has set aside, or delete an item of it") { _directory, _delete };
        yield return scope.Handle(kept, (run, _) => RunAsync(run));
    }

    private static void Print(Terminal terminal, string directory, KeptItem[] items)
    {
        if (items.Length == 0)
        {
            terminal.Line(Terminal.Clean($"nothing is kept in {directory}"));
            return;
        }

        terminal.Table(["name", Column.Right("bytes"), "what"], items, static item => [item.Name, $"{item.Bytes:N0}", item.Reason]);
        terminal.Line("An item may be the last copy of its data. raft recover reads it, and --delete <name> deletes it.");
    }

    private async Task<int> RunAsync(Invocation run)
    {
        string directory = run.Get(_directory);
        KeptItem[] items = Directory.Exists(directory)
            ? SetAsideFiles.List(directory)
            : throw CommandException.Usage($"there is no directory '{directory}'");
        if (run.Get(_delete) is not { } name)
        {
            return run.Show(new { Kept = items }, () => Print(run.Terminal, directory, items));
        }

        KeptItem named = Array.Find(items, item => item.Name == name)
            ?? throw CommandException.Usage($"'{directory}' keeps no item '{name}'", $"`raft kept {directory}` lists the names");
        try
        {
            await SetAsideFiles.DeleteAsync(directory, named);
        }
        catch (StorageInUseException running)
        {
            throw CommandException.Failed(running.Message, "this item is in the log, so stop the silo first");
        }
        catch (StorageDamagedException damage)
        {
            throw CommandException.Failed(damage.Message);
        }

        return run.Done(Terminal.Clean($"deleted {name}, {named.Bytes:N0} bytes"), new { Deleted = named });
    }
}
