using System.Globalization;
using System.Text;
using RaftOrleans.Storage;

namespace RaftOrleans.Core;

/// <summary>What the files of a silo have of one member.</summary>
internal interface IClaimedDisk
{
    /// <summary>The life of the member's group; see <see cref="Coverage"/>.</summary>
    long Life { get; }

    /// <summary>The life that the disk says; null if the member has never opened it.</summary>
    Task<long?> FindLifeAsync();

    /// <summary>Moves a disk of another life out of the way, and keeps it.</summary>
    Task KeepOtherLifeAsync();

    Task<bool> IsEmptyAsync();
}

/// <summary>Compares a disk with the note that all silos share. A node whose noted disk is missing has forgotten its promises.</summary>
/// <param name="node">The node with its group.</param>
/// <param name="mine">The note of this disk.</param>
/// <param name="isComplete">Whether a disk without a note must be empty.</param>
internal sealed class DiskClaim(IDocuments shared, string node, DiskNote mine, bool isComplete, LifecycleRules rules)
{
    /// <param name="open">Opens or creates the disk.</param>
    /// <exception cref="StorageDamagedException">The disk is missing or foreign.</exception>
    public async Task<T> OpenAsync<T>(IClaimedDisk disk, Func<Task<T>> open)
    {
        // Both reads share a round of the log's thread. The disk may be made in between, so its absence is checked again.
        Task<DocumentVersion> reading = shared.ReadAsync(DiskNote.NameOf(node));
        long? life = await disk.FindLifeAsync();
        DocumentVersion found = await reading;
        DiskNote? note = DiskNote.Parse(found);
        bool isKnown = note?.Member >= mine.Member;
        life ??= isKnown ? await disk.FindLifeAsync() : null;
        bool exists = life is not null;
        if (life is { } stored && Coverage.Of(CopyHistory.AllOf(disk.Life), new CopyMark(stored)) == Cover.No && note is not null)
        {
            if (note.Member > mine.Member)
            {
                throw new StorageTakenException($"the disk of {node} belongs to a later member");
            }

            // Older files have the disk of a deleted group. Its member is lost, and the next one begins beside it.
            exists = false;
            if (!isKnown)
            {
                await disk.KeepOtherLifeAsync();
            }
        }

        // The local log may be an old copy from an earlier stay of the node on this silo.
        if (rules.IsMissing(hadDisk: isKnown, hasDisk: exists && (note?.Log ?? mine.Log) == mine.Log))
        {
            throw new StorageDamagedException(
                "it had one, and the files of this silo know nothing of it. A new member replaces it if the other nodes are a majority"
                + " (raft replace does that during maintenance). Otherwise start the silo with the right files")
            {
                IsMissing = true,
            };
        }

        // A group that is new to the silos must not begin on the disks of another one: other nodes of it may be on empty disks.
        if (!isKnown && isComplete && exists && !await disk.IsEmptyAsync())
        {
            throw new StorageDamagedException(
                "the files of this silo hold a disk of it that the cluster does not know: from a deleted group of this name, or from"
                + " before the silos kept the list of groups where they keep it now. Go back to the clustering that they had, or give"
                + " the group another name")
            {
                IsForeign = true,
            };
        }

        // The disk first: a note without a disk would be a disk that was lost.
        T content = await open();
        if ((!isKnown || note!.Log is null) && await shared.WriteAsync(DiskNote.NameOf(node), found.Version, mine.ToBytes()) is null)
        {
            throw new StorageTakenException($"another silo has just opened the disk of {node} for the first time");
        }

        return content;
    }
}

/// <summary>Records where all silos can read it that a node has a disk.</summary>
/// <param name="Member">Which member the disk belongs to: how often the node has lost one before.</param>
/// <param name="Log">Which log it is in; null where an earlier version has made the note.</param>
internal sealed record DiskNote(int Member, Guid? Log)
{
    public static string NameOf(string node) => $"disk/{node}";

    /// <returns>Null where there is none.</returns>
    public static async Task<DiskNote?> ReadAsync(IDocuments shared, string node) => Parse(await shared.ReadAsync(NameOf(node)));

    public static DiskNote? Parse(DocumentVersion document)
    {
        if (document.Version == 0)
        {
            return null;
        }

        string[] words = Encoding.ASCII.GetString(document.Bytes.Span).Split(' ');
        return new DiskNote(int.Parse(words[0], CultureInfo.InvariantCulture), words.Length > 1 ? Guid.Parse(words[1]) : null);
    }

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Member} {Log:N}"));
}
