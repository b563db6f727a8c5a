using System.Globalization;
using System.Text;

namespace RaftOrleans.Library;

/// <summary>
/// Turns saved images into the first snapshot of a restored group: sessions end, and indexes, ETags and tokens continue above the <see cref="RestoreFloor"/>.
/// </summary>
internal sealed class RestoredState(StateOrder order, Func<string, IStateMachine> create, BackupRules rules)
{
    /// <summary>How far above the floor the version of a document is. A storage must still know which came before its mark.</summary>
    private const int BeforeMark = 1, AtMark = 2, AfterMark = 3;

    private static readonly byte[] MarkName = Encoding.UTF8.GetBytes(StorageSpread.MarkName);

    /// <summary>In order. They are read from the states of the images whenever they are enumerated.</summary>
    private IEnumerable<DocumentItem> _documents = [];
    private ReplicatedState? _state;
    private StateWeight? _guess;
    private long _highest;

    /// <summary>Adds the image of the group. A storage that is spread anew gets those of all its earlier groups.</summary>
    public RestoredState Add(GroupImage image)
    {
        _state = null;
        IStateMachine machine = create(order.StateMachine);
        (_state, _guess) = order.TrialRoom is { } room
            ? StateTrial.Load(image, machine, room, !order.AcceptsAnyResult)
            : (image.Replay(machine, !order.AcceptsAnyResult), null);
        if (_state is null)
        {
            return this;
        }

        _highest = Math.Max(_highest, _state.Machine switch
        {
            DocumentStore documents => image.Last.Index + documents.Offset,
            LockMachine locks => Math.Max(image.Last.Index, LastTokenOf(locks)),
            _ => image.Last.Index,
        });
        if (_state.Machine is DocumentStore store)
        {
            long mark = DocumentAnswer.Read(store.Query(DocumentCommand.Read(StorageSpread.MarkName))).Documents is [var found] ? found.Version : long.MaxValue;
            IEnumerable<DocumentItem> own = store.Documents.Where(BelongsHere).Select(document => document.WithVersion(AtMark + Math.Sign(document.Version - mark)));

            // The documents of other groups must not stay in memory.
            _documents = DocumentLayer.Merge(order.Storage is null || image.Snapshot?.Documents?.View.Stored is not null ? own : own.ToList(), _documents);
        }

        return this;
    }

    public Snapshot ToSnapshot(Membership members)
    {
        ReplicatedState state = _state ?? throw new InvalidOperationException("no image was added");
        long floor = rules.ContinuesAt(_highest, order.Floor.Above(_highest));
        if (order.Storage is not null)
        {
            // The answers that the sessions keep are those of one earlier group.
            state = new ReplicatedState(new DocumentStore(), SafetyRules.Standard);
            _documents = DocumentLayer.Merge(OwnDocuments(order.Storage), _documents);
        }

        if (rules.EndsSessions())
        {
            state.CloseSessions();
        }

        // A new token or version is never below the index of its entry.
        (state.Machine as DocumentStore)?.Replace(_documents.Select(document => document.WithVersion(floor + document.Version)));
        LogPosition last = new(floor + AfterMark, Term: 1);
        Snapshot frozen = Snapshot.Of(last, members, last.Index, state.Freeze());

        // The view of an application may throw whenever it is written.
        return state.IsBuiltIn ? frozen : Snapshot.Of(last, members, last.Index, frozen.ToBytes());
    }

    /// <summary>What a node would need for the state.</summary>
    public StateWeight Weigh()
    {
        if (_guess is not null)
        {
            return _guess;
        }

        IStateMachine machine = _state!.Machine;
        long bytes = ToSnapshot(Membership.None).Length;
        StateUse use = (machine as IHasQuota)?.Use ?? default;

        // A typed state is weighed when it is read, so its log has added objects of which nothing is known.
        return new StateWeight(machine is IHasStandby ? bytes * QuotaPolicy.WeightOf(use, isTyped: true) : order.Storage is null ? Math.Max(bytes, use.Bytes) : bytes, bytes);
    }

    private static long LastTokenOf(LockMachine locks)
    {
        using MemoryStream snapshot = new();
        locks.WriteSnapshot(snapshot);
        snapshot.Position = 0;
        return LockSnapshot.Read(snapshot).LastToken;
    }

    private bool BelongsHere(DocumentItem document) => order.Storage is not { } storage
        || (Encoding.UTF8.GetString(document.Key) is not (StorageSpread.CountName or StorageSpread.MarkName) and var name
            && StorageSpread.PlaceOf(name, storage.Count) + 1 == storage.NumberOf(order.Group));

    /// <summary>In the order of their names.</summary>
    private IEnumerable<DocumentItem> OwnDocuments(StorageSpread storage)
    {
        yield return DocumentItem.Copy(MarkName, AtMark, []);
        if (storage.NumberOf(order.Group) == 1)
        {
            yield return DocumentItem.Copy(
                Encoding.UTF8.GetBytes(StorageSpread.CountName), BeforeMark, Encoding.UTF8.GetBytes(storage.Count.ToString(CultureInfo.InvariantCulture)));
        }
    }
}
