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
        return Task.Run(() => ExportFileAsync(Path.GetFullPath(path), options ?? new RaftExportOptions(), cancellationToken), cancellationToken);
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

    private static FileStream Create(string path)
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            // The file holds all data of the application.
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }

    private async Task<RaftTransferSummary> ExportFileAsync(string path, RaftExportOptions options, CancellationToken cancellationToken)
    {
        // The rename would replace a device such as /dev/stdout.
        string? obstacle = Directory.Exists(path) || Path.GetDirectoryName(path) == "/dev" ? $"'{path}' is a directory or a device; an export needs a file"
            : !Directory.Exists(Path.GetDirectoryName(path)) ? $"there is no directory '{Path.GetDirectoryName(path)}'"
            : File.Exists(path) && !options.Overwrite ? $"'{path}' exists; choose another name, or allow overwriting"
            : null;
        if (obstacle is not null)
        {
            throw new IOException(obstacle);
        }

        string partial = $"{path}.{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}.partial";
        FileStream file = Create(partial);
        try
        {
            RaftTransferSummary summary;
            await using (file)
            {
                summary = await ExportAsync(file, options, cancellationToken);
                file.Flush(flushToDisk: true);
            }

            File.Move(partial, path, options.Overwrite);
            return summary;
        }
        finally
        {
            File.Delete(partial);
        }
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
