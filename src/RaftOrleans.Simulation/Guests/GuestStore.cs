using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>
/// The keys and values of a node of the user, as its log tells them. An entry may hold anything; one that is no command of the store changes nothing.
/// </summary>
internal sealed class GuestStore : IWatchedMachine
{
    private readonly KeyValueStore _store = new();

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command) => IsText(command) ? default : _store.Apply(index, command);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _store.Query(query);

    public string Describe(ReadOnlyMemory<byte> command) => IsText(command) ? Encoding.UTF8.GetString(command.Span) : _store.Describe(command);

    public void WriteSnapshot(Stream output) => _store.WriteSnapshot(output);

    public void ReadSnapshot(Stream input) => _store.ReadSnapshot(input);

    /// <summary>Commands of the store begin with the number of their version, JSON with a character.</summary>
    private static bool IsText(ReadOnlyMemory<byte> command) => command.Length > 0 && command.Span[0] >= ' ';
}
