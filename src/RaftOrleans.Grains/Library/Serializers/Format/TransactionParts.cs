using System.Buffers;

namespace RaftOrleans.Grains;

/// <summary>Finds the stored state that each state of a transactional record has come from.</summary>
/// <remarks>
/// A record has a committed state and pending ones, each with a sequence number. A transaction changes a copy of the state before it, and a
/// commit moves a pending state. So names do not give the place of a state here, but its number does.
/// </remarks>
internal sealed class TransactionParts(FormCatalog catalog, StateReader reader, Contents contents, ClassForm record, StoredPart stored)
{
    private const string Committed = "CommittedState";
    private const string CommittedNumber = "CommittedSequenceId";
    private const string Pending = "PendingStates";
    private const string PendingState = "State";
    private const string PendingTransaction = "TransactionId";
    private const string PendingNumber = "SequenceId";

    private Place States => SlotOf(record, Committed).Place;

    /// <summary>The parts of the stored record, at the places that their successors have in the new one.</summary>
    /// <exception cref="InvalidOperationException">One of the new states would lose a value.</exception>
    public StoredPart ArrangeFor(object written)
    {
        object[] pending = [.. ((IEnumerable<object>?)Get(written, Pending)) ?? []];
        (long Number, object? State, object? Transaction)[] states =
        [
            ((long)Get(written, CommittedNumber)!, Get(written, Committed), null),
            .. pending.Select(one => ((long)Get(one, PendingNumber)!, Get(one, PendingState), Get(one, PendingTransaction))),
        ];
        List<(long Number, Found State)> sources = FindSources(states);
        Found[] found = Array.ConvertAll(
            states, state => Check(state.State, sources.FindLast(source => source.Number <= state.Number).State));

        StoredPart list = new(record)
        {
            Entries =
                [.. pending.Select((one, at) => (default(Found), new Found(one, PartWith(catalog.Of(one.GetType()), found[at + 1]))))],
        };
        return new StoredPart(record)
        {
            Members = new(stored.Members, StringComparer.Ordinal) { [Committed] = found[0], [Pending] = new Found(null, list) },
            Lacked = stored.Lacked,
        };

        static StoredPart PartWith(Form form, Found state) => new(form) { Members = { [PendingState] = state } };
    }

    private static Slot SlotOf(ClassForm form, string member) => form.Slots.First(slot => slot.Member == member);

    private object? Get(object owner, string member) => SlotOf((ClassForm)catalog.Of(owner.GetType()), member).Get!(owner);

    /// <summary>In their order. One whose number has another content or transaction now was aborted, with all after it.</summary>
    private List<(long Number, Found State)> FindSources((long Number, object? State, object? Transaction)[] states)
    {
        long committed = (long)stored.Members[CommittedNumber].Value!;
        IEnumerable<(long Number, Found State)> pending = (stored.Members[Pending].Part?.Entries ?? [])
            .Select(static entry => entry.Item.Part!.Members).Where(one => NumberOf(one) > committed).OrderBy(NumberOf)
            .TakeWhile(one => !Array.Exists(states, next => next.Number == NumberOf(one) && Replaces(next.State, next.Transaction, one)))
            .Select(static one => (NumberOf(one), one[PendingState]));
        return [(committed, stored.Members[Committed]), .. pending];

        static long NumberOf(Dictionary<string, Found> one) => (long)one[PendingNumber].Value!;

        bool Replaces(object? state, object? transaction, Dictionary<string, Found> one) =>
            contents.Of(state) != contents.Of(one[PendingState].Value) || transaction?.Equals(one[PendingTransaction].Value) == false;
    }

    /// <summary>Several states may have one source, and each must keep its values.</summary>
    private Found Check(object? state, Found source)
    {
        KeptMembers kept = new(catalog, reader, contents);
        new StateWriter(catalog, new StateTrail(), kept).Write(new ArrayBufferWriter<byte>(), state, States, source.Part);
        kept.RequireAllPlaced(source.Part);
        return source;
    }
}
