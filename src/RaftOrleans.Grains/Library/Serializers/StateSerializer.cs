using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>What a storage knows of its cluster's version.</summary>
/// <param name="Active">Gives the active version.</param>
/// <param name="HasSkippedConventions">Whether the cluster has never had <see cref="ClusterVersions.Conventions"/>.</param>
/// <param name="Ready">Completes when both are known.</param>
internal sealed record StorageVersion(Func<int> Active, Func<bool> HasSkippedConventions, Task Ready);

/// <summary>Writes a state with the mark of its serializer, and reads it with the serializer that its mark names.</summary>
/// <remarks>A serializer of the application gets its bytes, unchecked. Where it has chosen none, the default format writes.</remarks>
internal sealed class StateSerializer(SerializerChoice choice, DefaultFormat format, StorageVersion version) : IGrainStorageSerializer
{
    private readonly EarlierReaders _earlier = new(choice, format.Catalog, version.HasSkippedConventions);

    /// <inheritdoc cref="StorageVersion.Ready"/>
    public Task Ready => version.Ready;

    public SerializerChoice Choice => choice;

    /// <summary>The mark of the states that it writes now.</summary>
    public StateMark Mark => HasEarlierSilos ? choice.Writer.Mark : choice.Mark;

    /// <summary>Whether silos of 0.6.0 may run, or come back.</summary>
    public bool HasEarlierSilos => version.Active() < ClusterVersions.WholeStates;

    public BinaryData Serialize<T>(T? input) => new(Write(input, default, earlier: default).Bytes);

    public T? Deserialize<T>(BinaryData input) => Read<T>(input, default).State;

    /// <summary>Whether a write must see the state that it replaces, because that may have members which this build lacks.</summary>
    public bool NeedsEarlier(GrainType grain, StateView? known) => Mark == StateMark.Whole
        ? known is not { IsPartial: false } view || !format.Used.Knows(grain, view.Classes)
        : known?.IsPartial == true;

    /// <summary>Whether a read with this view has seen all that this build sees in the state.</summary>
    public bool HasSeenAll<T>(StateView? known, ReadOnlyMemory<byte> stored, GrainType grain) =>
        known is not { IsPartial: true } || Read<T>(stored, grain).View == known;

    /// <returns>Null unless this build reads the state in the default format.</returns>
    public StateView? FindView<T>(ReadOnlyMemory<byte> stored, GrainType grain)
    {
        try
        {
            return StateMark.Whole.TryRemoveFrom(stored, out _) ? Read<T>(stored, grain).View : null;
        }
        catch (Exception failure) when (failure is InvalidOperationException or OrleansConfigurationException)
        {
            // A write with an ETag that has no view reads the state itself, and gets this failure.
            return null;
        }
    }

    /// <returns>With a view, if the state has the default format.</returns>
    /// <exception cref="OrleansConfigurationException">The serializer of the state is missing or unknown.</exception>
    public (T? State, StateView? View) Read<T>(ReadOnlyMemory<byte> stored, GrainType grain)
    {
        (StateMark? mark, ReadOnlyMemory<byte> payload) = StateMark.Split(stored);
        IGrainStorageSerializer? reader = mark switch
        {
            null => _earlier.ForUnmarked(payload, typeof(T)),
            { IsChosen: true } => _earlier.ForChosenMark(payload.Span),
            _ => choice.ReaderOf(mark),
        };
        if (reader is not null)
        {
            return (reader.Deserialize<T>(payload), null);
        }

        StateTrail trail = new();
        try
        {
            (T? state, StateView view) = format.Read<T>(payload, trail);
            format.Used.Note(grain, trail);
            return (state, view);
        }
        catch (Exception failure)
        {
            throw Refusal<T>("read from", trail, failure);
        }
    }

    /// <param name="earlier">The stored state, if <see cref="NeedsEarlier"/>.</param>
    /// <exception cref="InvalidOperationException">The state would not come back as it is, or a stored value would be lost.</exception>
    public (ReadOnlyMemory<byte> Bytes, StateView? View) Write<T>(T? state, GrainType grain, ReadOnlyMemory<byte> earlier)
    {
        StateMark mark = Mark;
        bool replacesWhole = StateMark.Whole.TryRemoveFrom(earlier, out ReadOnlyMemory<byte> json);
        if (!choice.IsUnchosen)
        {
            return !replacesWhole ? (WithMark(mark, choice.Writer.Serializer.Serialize(state)), null) : throw new InvalidOperationException(
                $"{typeof(T)} is not written to grain storage '{choice.Storage}', because the stored state has a member that this build"
                + $" lacks, and the serializer '{mark.Name}' would drop it;"
                + " run a build that has the member, or list it in [RemovedProperties]");
        }

        StateTrail trail = new();
        try
        {
            if (mark != StateMark.Whole)
            {
                return (WithMark(mark, WriteForEarlierSilos(state, trail)), null);
            }

            (byte[] bytes, StateView view) = format.Write(mark.Bytes, state, json, trail);
            format.Used.Note(grain, trail);
            return (bytes, view);
        }
        catch (Exception failure)
        {
            string remedy = mark == StateMark.Whole ? "" : "; `raft upgrade finish` starts a format that keeps more";
            throw Refusal<T>("written to", trail, failure, remedy);
        }
    }

    /// <summary>No bytes are no state.</summary>
    private static byte[] WithMark(StateMark mark, BinaryData payload) => payload.ToMemory().IsEmpty ? [] : mark.AddTo(payload);

    /// <summary>Silos of 0.6.0 read only Orleans' JSON, whose types prove nothing.</summary>
    private BinaryData WriteForEarlierSilos<T>(T? state, StateTrail trail)
    {
        BinaryData payload = choice.Writer.Serializer.Serialize(state);
        format.RequireEqual(state, choice.Writer.Serializer.Deserialize<T>(payload), trail);
        return payload;
    }

    private InvalidOperationException Refusal<T>(string verb, StateTrail trail, Exception cause, string remedy = "")
    {
        string causes = cause.InnerException is null ? cause.Message : $"{cause.Message} {cause.GetBaseException().Message}";
        return new($"{typeof(T)} is not {verb} grain storage '{choice.Storage}', because of {trail}: {causes}{remedy}", cause);
    }
}
