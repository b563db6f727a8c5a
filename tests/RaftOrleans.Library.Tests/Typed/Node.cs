using System.Text;
using RaftOrleans.Consensus;

namespace RaftOrleans.Library.Tests.Typed;

/// <summary>The state machine of a class as one node runs it, without a group.</summary>
internal sealed class Node<TState>
    where TState : class, new()
{
    private long _index;

    public Node() => Machine = TypedMachine.Define<TState>().Create();

    public static TypedModel<TState> Model => TypedModel<TState>.Instance;

    public IStateMachine Machine { get; private set; }

    public TState State => ((TypedMachine<TState>)Machine).State;

    public TResult Send<TResult>(ICommand<TResult> command) => Model.ReadAnswer<TResult>(Apply(Model.Encode(command)));

    /// <summary>Sends a command as a busy sender does.</summary>
    public TResult SendUnchecked<TResult>(ICommand<TResult> command) =>
        Model.ReadAnswer<TResult>(Apply(MessageBytes.Write(Model.Handlers.Of(command).Name, Model.ToJson(command).Span)));

    public TResult Ask<TResult>(IQuery<TResult> query) => Model.ReadAnswer<TResult>(Machine.Query(Model.Encode(query)));

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => Machine.Apply(++_index, command);

    /// <summary>Applies an entry that a released version has written.</summary>
    public string ApplyReleased(string name, string json) =>
        Encoding.UTF8.GetString(Apply(MessageBytes.Write(name, Encoding.UTF8.GetBytes(json), MessageForm.Released)).Span);

    public byte[] Snapshot()
    {
        using MemoryStream output = new();
        Machine.WriteSnapshot(output);
        return output.ToArray();
    }

    public Node<TState> Restore(byte[] snapshot)
    {
        Machine = TypedMachine.Define<TState>().Create();
        Machine.ReadSnapshot(new MemoryStream(snapshot));
        return this;
    }

    public Node<TState> Restore(string snapshot) => Restore(Encoding.UTF8.GetBytes(snapshot));

    /// <summary>Restores a snapshot of today's format with this state in it.</summary>
    public Node<TState> RestoreState(ReadOnlySpan<byte> json)
    {
        using MemoryStream output = new();
        new TypedSnapshot(Model.Name, json.Length, IsOrdinal: true, Agreed: null).Write(output, json);
        return Restore(output.ToArray());
    }

    public Node<TState> Restart() => Restore(Snapshot());

    /// <summary>What the nodes compare.</summary>
    public Dictionary<string, string> Parts()
    {
        Dictionary<string, MemoryStream> parts = [];
        ((IComparableStateMachine)Machine).WriteParts(name => parts[name] = new MemoryStream());
        return parts.ToDictionary(static part => part.Key, static part => Encoding.UTF8.GetString(part.Value.ToArray()));
    }
}
