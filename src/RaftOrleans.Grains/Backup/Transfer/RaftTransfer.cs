using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <remarks>Exports and imports run on the thread pool, because their caller may be a grain, whose scheduler must not wait for files.</remarks>
internal sealed class RaftTransfer(IServiceProvider services) : IRaftTransfer
{
    public Task<RaftTransferSummary> ExportAsync(string path, RaftExportOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return Task.Run(() => WholeFile.WriteAsync(path, file => ExportAsync(file, options, cancellationToken), options?.Overwrite == true), cancellationToken);
    }

    public Task<RaftTransferSummary> ExportAsync(Stream output, RaftExportOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(output);
        return WithProvidersAsync(providers => new StateExport(providers, options ?? new RaftExportOptions()).WriteAsync(output, cancellationToken), cancellationToken);
    }

    public async Task<RaftTransferSummary> ImportAsync(string path, RaftImportOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        await using FileStream file = File.OpenRead(path);
        return await ImportAsync(file, options, cancellationToken);
    }

    public Task<RaftTransferSummary> ImportAsync(Stream input, RaftImportOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(input);
        return input.CanSeek
            ? WithProvidersAsync(providers => new StateImport(providers, input, options ?? new RaftImportOptions(), cancellationToken).RunAsync(), cancellationToken)
            : Task.FromException<RaftTransferSummary>(new IOException("an import reads its input twice, so it cannot read a pipe; save it as a file first"));
    }

    public Task<RaftTransferSummary> CopyAsync<T>(
        IGrainStorage source,
        IGrainStorage target,
        string stateName,
        IEnumerable<GrainId> grains,
        RaftTransferOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(stateName);
        ArgumentNullException.ThrowIfNull(grains);
        return new StateCopy<T>(source, target, stateName, options ?? new RaftTransferOptions(), cancellationToken).RunAsync(grains);
    }

    public async Task<IGrainStorage> OpenStorageAsync(string name, IGrainStorageSerializer serializer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(serializer);

        // The storage outlives this call. The sessions of its clients expire when it is no longer used.
        ProviderGroups providers = await ProviderGroups.FindAsync(services, cancellationToken);
        DocumentTarget target = await providers.OpenAsync(name, cancellationToken);
        return new DocumentGrainStorage(
            new StorageGroups(name, target.Groups, target.MaxBytes), serializer, services.GetRequiredService<IActivatorProvider>(), StorageGroups.NameOf)
        {
            DeletesOnClear = false,
        };
    }

    private Task<RaftTransferSummary> WithProvidersAsync(Func<ProviderGroups, Task<RaftTransferSummary>> transfer, CancellationToken cancellationToken) =>
        Task.Run(
            async () =>
            {
                await using ProviderGroups providers = await ProviderGroups.FindAsync(services, cancellationToken);
                return await transfer(providers);
            },
            cancellationToken);
}
