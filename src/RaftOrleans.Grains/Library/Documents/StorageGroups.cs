using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The documents of a grain storage, spread over its groups by their names.</summary>
/// <param name="storage">The name of the storage, for messages.</param>
/// <param name="maxBytes">Most bytes of a document.</param>
internal sealed class StorageGroups(string storage, IReadOnlyList<IDocuments> groups, int maxBytes) : IDocuments
{
    /// <summary>Most bytes that the name of a document and its version add to a command.</summary>
    public const int CommandOverhead = 2 << 10;

    private readonly bool[] _isMarked = new bool[groups.Count];
    private readonly bool[] _isChecked = new bool[groups.Count];

    /// <summary>One for each group; null where cleared states are not followed, and so fence only until they are collected.</summary>
    public IReadOnlyList<ClearedStates>? Cleared { get; init; }

    /// <summary>Gets the lines about large states; null for none.</summary>
    public ILogger? Logger { get; init; }

    private LargeStateLog? LargeStates => Logger is null ? null : field ??= new LargeStateLog(Logger, storage, maxBytes);

    /// <summary>Names the document of a state. Different states have different names, whatever characters they use.</summary>
    public static string NameOf(string stateName, GrainId grain) => DocumentNames.Choose(TextOf(stateName, grain), grain, stateName);

    /// <summary>Reads what an earlier version stored for a grain whose identity is not text, under a name that other grains may have, too.</summary>
    /// <returns>Empty if there is nothing.</returns>
    public async Task<ReadOnlyMemory<byte>> ReadEarlierAsync(string stateName, GrainId grain)
    {
        if (DocumentNames.IsText(grain) || TextOf(stateName, grain) is var name && !DocumentNames.Fits(name))
        {
            return default;
        }

        // Versions rise within a group. A later document belongs to the grain that has exactly this text.
        IDocuments group = await GroupOfAsync(name);
        DocumentVersion found = await group.ReadAsync(name);
        return found.Version > 0 && found.Version < (await group.ReadAsync(StorageSpread.MarkName)).Version ? found.Bytes : default;
    }

    public async Task<DocumentVersion> ReadAsync(string name) => await (await GroupOfAsync(name)).ReadAsync(name);

    public async Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
    {
        RequireFit(name, bytes);
        return await (await GroupOfAsync(name)).WriteAsync(name, version, bytes);
    }

    public async Task<bool> RemoveAsync(string name, long version) => await (await GroupOfAsync(name)).RemoveAsync(name, version);

    /// <summary>Logs a state that is near or over the limit of its size.</summary>
    /// <exception cref="InvalidOperationException">It is over the limit.</exception>
    public void RequireFit(string stateName, GrainId grain, ReadOnlyMemory<byte> bytes)
    {
        LargeStates?.Note(stateName, grain, bytes.Length);
        if (bytes.Length > maxBytes)
        {
            RequireFit(NameOf(stateName, grain), bytes);
        }
    }

    /// <summary>The same documents for one holder of an ETag, which stays fenced after a cleared state is collected.</summary>
    public IDocuments For(object holder) => Cleared is null ? this : new HeldStates(this, holder);

    /// <summary>Whether the group of a document has used half of its quota.</summary>
    public async Task<bool> IsCrowdedAsync(string name, CancellationToken cancellation) =>
        Cleared is not null && await Cleared[StorageSpread.PlaceOf(name, groups.Count)].IsCrowdedAsync(cancellation);

    /// <summary>Checks the number of groups in all of them now, so that no later call needs a group but its own.</summary>
    public Task CheckCountsAsync() => Task.WhenAll(Enumerable.Range(0, groups.Count).Select(CheckCountAsync));

    private static string TextOf(string stateName, GrainId grain) => $"{DocumentNames.Part(stateName)}/{grain}";

    private void RequireFit(string name, ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > maxBytes)
        {
            throw new InvalidOperationException(
                $"the state '{name}' has {bytes.Length} bytes; the maximum is {maxBytes}; divide it between several states or grains");
        }
    }

    private async ValueTask<IDocuments> GroupOfAsync(string name) => groups[await PlaceOfAsync(name)];

    private async ValueTask<int> PlaceOfAsync(string name)
    {
        int number = StorageSpread.PlaceOf(name, groups.Count);
        if (!_isChecked[number])
        {
            await CheckCountAsync(number);
        }

        if (!_isMarked[number] && (await groups[number].ReadAsync(StorageSpread.MarkName)).Version == 0)
        {
            await groups[number].WriteAsync(StorageSpread.MarkName, 0, default);
        }

        _isMarked[number] = true;
        return number;
    }

    /// <summary>The first group decides the number, and each other one keeps a copy.</summary>
    /// <exception cref="OrleansConfigurationException">The states were spread over another number of groups.</exception>
    private async Task CheckCountAsync(int number)
    {
        string wanted = groups.Count.ToString(CultureInfo.InvariantCulture);
        DocumentVersion found = await groups[number].ReadAsync(StorageSpread.CountName);
        if (found.Version == 0)
        {
            if (number > 0 && !_isChecked[0])
            {
                await CheckCountAsync(0);
            }

            // Another silo may do the same; the first one counts.
            await groups[number].WriteAsync(StorageSpread.CountName, 0, Encoding.UTF8.GetBytes(wanted));
            found = await groups[number].ReadAsync(StorageSpread.CountName);
        }

        string made = Encoding.UTF8.GetString(found.Bytes.Span);
        if (made != wanted)
        {
            throw new OrleansConfigurationException(StorageLayout.Explain(storage, groups.Count, made));
        }

        _isChecked[number] = true;
    }

    private sealed class HeldStates(StorageGroups owner, object holder) : IDocuments
    {
        public async Task<DocumentVersion> ReadAsync(string name)
        {
            Document found = await owner.Cleared![await owner.PlaceOfAsync(name)].ReadAsync(holder, name);
            return new DocumentVersion(found.Version, found.Content);
        }

        /// <remarks>Not async, because each such layer costs a write about 400 bytes and a task of the grain's scheduler.</remarks>
        public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
        {
            owner.RequireFit(name, bytes);
            ValueTask<int> place = owner.PlaceOfAsync(name);
            return place.IsCompletedSuccessfully ? WriteTo(place.Result) : WriteLaterAsync();

            Task<long?> WriteTo(int group) => owner.Cleared![group].WriteAsync(holder, name, version, bytes);

            async Task<long?> WriteLaterAsync() => await WriteTo(await place);
        }

        public async Task<bool> RemoveAsync(string name, long version) =>
            (await owner.Cleared![await owner.PlaceOfAsync(name)].RemoveAsync(holder, name, version)).IsDone;
    }
}
