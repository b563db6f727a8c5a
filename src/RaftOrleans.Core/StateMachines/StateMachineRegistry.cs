using System.Collections.Immutable;

namespace RaftOrleans.Lab;

/// <summary>The state machines a group can be made with, by name. Thread-safe.</summary>
public sealed class StateMachineRegistry
{
    /// <summary>Name of the key-value store.</summary>
    public const string KeyValue = "key-value";

    /// <summary>Name of the counter.</summary>
    public const string Counter = "counter";

    /// <summary>Name of the lock service.</summary>
    public const string Locks = "locks";

    /// <summary>Name of the document store, in which silos keep records of their own.</summary>
    public const string Documents = "raft-documents";

    private ImmutableSortedDictionary<string, StateMachineDefinition> _definitions =
        ImmutableSortedDictionary.Create<string, StateMachineDefinition>(StringComparer.Ordinal);

    /// <summary>A registry that knows the key-value store, the counter, the lock service and the document store.</summary>
    public StateMachineRegistry() => Register(KeyValueDefinition.Instance)
        .Register(CounterDefinition.Instance)
        .Register(LocksDefinition.Instance)
        .Register(DocumentsDefinition.Instance);

    /// <summary>The names, in order.</summary>
    public IReadOnlyCollection<string> Names => [.. _definitions.Keys];

    /// <summary>All of them, in order of their names.</summary>
    public IReadOnlyCollection<StateMachineDefinition> All => [.. _definitions.Values];

    /// <summary>Adds a state machine. One that is there already may be added again.</summary>
    /// <exception cref="ArgumentException">The name is taken by another one.</exception>
    public StateMachineRegistry Register(StateMachineDefinition definition)
    {
        ImmutableInterlocked.Update(ref _definitions, static (all, added) => all.Add(added.Name, added), definition);
        return this;
    }

    /// <summary>Adds a state machine whose commands and queries have no words: code speaks with it, console and REST API do not.</summary>
    /// <exception cref="ArgumentException">The name is taken.</exception>
    public StateMachineRegistry Register(string name, Func<IStateMachine> factory) =>
        Register(new StateMachineDefinition
        {
            Name = name,
            Summary = "Has no text commands for the console or the REST API.",
            Create = factory,
        });

    /// <summary>Whether every silo has a state machine, whatever its application registers.</summary>
    internal static bool IsBuiltIn(string name) => name is KeyValue or Counter or Locks or Documents;

    /// <summary>A copy with one more state machine, which takes the place of another one with its name.</summary>
    internal StateMachineRegistry With(StateMachineDefinition definition) => new() { _definitions = _definitions.SetItem(definition.Name, definition) };

    /// <summary>A state machine.</summary>
    /// <exception cref="LabException">None has this name.</exception>
    public StateMachineDefinition Find(string name) => _definitions.TryGetValue(name, out StateMachineDefinition? definition)
        ? definition
        : throw new LabException(LabFailure.Invalid, $"there is no state machine '{name}'; choose one of: {string.Join(", ", Names)}");

    /// <summary>Makes an empty state machine.</summary>
    /// <exception cref="LabException">No state machine has this name.</exception>
    public IStateMachine Create(string name) => Find(name).Create();
}

/// <summary>The state machines of a world, with their words. A client outside the silos has none of their code, so it asks.</summary>
public interface IStateMachineCatalog
{
    /// <summary>All state machines, in order of their names.</summary>
    Task<IReadOnlyList<StateMachineDescription>> ListAsync(CancellationToken cancellation = default);

    /// <summary>Makes a command of words.</summary>
    /// <param name="words">The words: the command's name first.</param>
    /// <exception cref="LabException">There is no such state machine or command; the message says which there are.</exception>
    Task<ReadOnlyMemory<byte>> EncodeCommandAsync(string machine, IReadOnlyList<string> words, CancellationToken cancellation = default);

    /// <summary>Makes a query of words; see <see cref="EncodeCommandAsync"/>.</summary>
    Task<ReadOnlyMemory<byte>> EncodeQueryAsync(string machine, IReadOnlyList<string> words, CancellationToken cancellation = default);

    /// <summary>Reads what a state machine answered.</summary>
    /// <exception cref="LabException">There is no such state machine, or it is no answer of this one.</exception>
    Task<StateMachineResult> ReadResultAsync(string machine, ReadOnlyMemory<byte> result, CancellationToken cancellation = default);
}
