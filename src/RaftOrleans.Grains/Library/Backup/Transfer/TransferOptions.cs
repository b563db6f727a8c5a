namespace RaftOrleans;

/// <summary>Options of a copy, an export or an import.</summary>
public class RaftTransferOptions
{
    /// <summary>Whether to replace states and reminders that differ in the target, or the file of an export. Default false.</summary>
    public bool Overwrite { get; init; }

    /// <summary>Gets a report after every 1,000 records or 16 MiB. Default null.</summary>
    public IProgress<RaftTransferProgress>? Progress { get; init; }
}

/// <summary>Chooses what is exported.</summary>
public sealed class RaftExportOptions : RaftTransferOptions
{
    /// <summary>The grain storages; empty for none. Default null, which means all Raft storages.</summary>
    public IReadOnlyCollection<string>? Storages { get; init; }

    /// <summary>Whether to export the reminders, if the cluster keeps them in Raft. Default true.</summary>
    public bool Reminders { get; init; } = true;
}

/// <summary>Chooses what is imported, and where.</summary>
public sealed class RaftImportOptions : RaftTransferOptions
{
    /// <summary>The grain storages, by their names in the file; empty for none. Default null, which means all.</summary>
    public IReadOnlyCollection<string>? Storages { get; init; }

    /// <summary>Whether to import the reminders. Default true.</summary>
    public bool Reminders { get; init; } = true;

    /// <summary>The grain storage that gets all chosen states. Default null: each goes to the storage that its line names.</summary>
    public string? Into { get; init; }

    /// <summary>Whether to validate and compare only. The summary then says what an import would do, except at a quota. Default false.</summary>
    public bool DryRun { get; init; }
}
