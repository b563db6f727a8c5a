using Orleans.Storage;

namespace RaftOrleans;

/// <summary>Moves grain states and reminders into and out of the Raft providers. Silos and Orleans clients with Raft have this service.</summary>
/// <remarks>Each call to a group may take <see cref="RaftGroupOptions.Timeout"/>. The whole transfer has no time limit.</remarks>
public interface IRaftTransfer
{
    /// <summary>Writes states and reminders to a file of JSON lines. The file gets its name only when it is complete.</summary>
    /// <remarks>Grains continue to work, so the records are not of one moment. A backup is.</remarks>
    /// <exception cref="IOException">The file cannot be written, or exists without <see cref="RaftTransferOptions.Overwrite"/>.</exception>
    /// <exception cref="LabException">The cluster lacks a chosen storage or one of its groups, or has nothing to export.</exception>
    /// <exception cref="TimeoutException">A group does not answer.</exception>
    Task<RaftTransferSummary> ExportAsync(string path, RaftExportOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Writes states and reminders to a stream of JSON lines, which stays open.</summary>
    /// <inheritdoc cref="ExportAsync(string, RaftExportOptions?, CancellationToken)"/>
    Task<RaftTransferSummary> ExportAsync(Stream output, RaftExportOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Validates a whole file of JSON lines, and then stores its states and reminders. It is safe to repeat.</summary>
    /// <exception cref="ImportFormatException">A line is invalid or does not fit the cluster, or the file exceeds a quota. Nothing was changed.</exception>
    /// <exception cref="TransferStoppedException">A record could not be stored. Others may have been.</exception>
    /// <exception cref="IOException">The file cannot be read, or not twice.</exception>
    /// <exception cref="LabException">The options name a storage that the file or the cluster lacks. Nothing was changed.</exception>
    /// <exception cref="TimeoutException">A group does not answer.</exception>
    Task<RaftTransferSummary> ImportAsync(string path, RaftImportOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Validates a stream of JSON lines from its position on, and then stores its records. It must be able to seek, and stays open.</summary>
    /// <inheritdoc cref="ImportAsync(string, RaftImportOptions?, CancellationToken)"/>
    Task<RaftTransferSummary> ImportAsync(Stream input, RaftImportOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Copies one state of the given grains between any two grain storages. The source stays as it is. It is safe to repeat.</summary>
    /// <typeparam name="T">The class of the state.</typeparam>
    /// <param name="stateName">The name in <c>[PersistentState]</c>; <c>state</c> for a <see cref="Grain{TGrainState}"/>.</param>
    /// <exception cref="TransferStoppedException">A state could not be read or written. Others may have been copied.</exception>
    Task<RaftTransferSummary> CopyAsync<T>(
        IGrainStorage source,
        IGrainStorage target,
        string stateName,
        IEnumerable<GrainId> grains,
        RaftTransferOptions? options = null,
        CancellationToken cancellationToken = default);

    /// <summary>Opens a Raft grain storage of the cluster, so that an Orleans client can copy from it or to it.</summary>
    /// <param name="serializer">The serializer that the silos use for this storage.</param>
    /// <exception cref="LabException">The cluster lacks the storage or one of its groups.</exception>
    Task<IGrainStorage> OpenStorageAsync(string name, IGrainStorageSerializer serializer, CancellationToken cancellationToken = default);
}
