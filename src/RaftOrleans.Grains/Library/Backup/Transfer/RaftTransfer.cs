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
            ? WithProvidersAsync(ImportFromAsync, cancellationToken)
            : Task.FromException<RaftTransferSummary>(new IOException("an import reads its input twice, so it cannot read a pipe; save it as a file first"));

        async Task<RaftTransferSummary> ImportFromAsync(ProviderGroups providers)
        {
            ImportLimits limits = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, await FindLimitsAsync(cancellationToken));
            StateImport import = new(providers, input, options ?? new RaftImportOptions(), limits, cancellationToken);
            RaftTransferSummary summary = await import.RunAsync();
            await TellSilosAsync(import, cancellationToken);
            return summary;
        }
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
        int version = await providers.GetVersionAsync(cancellationToken);
        StateSerializer states = await AskForSerializerAsync(name, serializer, version, cancellationToken);
        StorageGroups groups = new(name, target.Groups, target.MaxBytes);
        return new DocumentGrainStorage(groups, states, services.GetRequiredService<IActivatorProvider>(), StorageGroups.NameOf)
        {
            DeletesOnClear = false,
        };
    }

    private async Task TellSilosAsync(StateImport import, CancellationToken cancellationToken)
    {
        TimeProvider time = services.GetClock();
        GrainBackupCluster cluster = new(services.GetRequiredService<IGrainFactory>(), time, cancellationToken);
        JobSteps steps = new(cluster, time, cancellationToken);
        try
        {
            if (!await import.ForgetAsync(steps))
            {
                throw new LabException(LabFailure.Conflict, "a silo has failed, or runs an earlier release");
            }
        }
        catch (LabException failure)
        {
            string what = Diagnostic.Because("all records are imported, but active grains may still have earlier states", failure.Message);
            throw new LabException(failure.Reason, $"{what}; repeat the import, or restart the silos", failure);
        }
        finally
        {
            await steps.EndAsync();
        }
    }

    /// <summary>The states must get the mark under which the silos look for their reader.</summary>
    private async Task<StateSerializer> AskForSerializerAsync(
        string name, IGrainStorageSerializer given, int version, CancellationToken cancellationToken)
    {
        if (version < ClusterVersions.WholeStates)
        {
            throw new LabException(
                LabFailure.Conflict,
                $"opening a storage needs version {ClusterVersions.WholeStates} of the cluster; run: raft upgrade finish");
        }

        ISurveyGrain survey = services.GetRequiredService<IGrainFactory>().GetGrain<ISurveyGrain>(0);
        StateMark mark = StateMark.Of(await GrainCall.Run(survey.GetMark(name), "the cluster", services.GetClock(), cancellationToken));
        if (!mark.Fits(given))
        {
            throw new LabException(
                LabFailure.Conflict, $"the silos write grain storage '{name}' with {mark.Class}, not with {given.GetType().Name}");
        }

        bool isWhole = mark == StateMark.Whole;
        return new StateSerializer(
            new SerializerChoice(name, new(isWhole ? StateMark.OrleansJson : mark, given), services) { HasOrleansDefault = isWhole },
            ActivatorUtilities.GetServiceOrCreateInstance<DefaultFormat>(services),
            new StorageVersion(() => version, static () => false, Task.CompletedTask));
    }

    /// <returns>None for a cluster that cannot tell them. Its quotas then stop the import when they are reached.</returns>
    private async Task<StateLimit[]> FindLimitsAsync(CancellationToken cancellationToken)
    {
        (ISurveyGrain survey, TimeProvider time) = (services.GetRequiredService<IGrainFactory>().GetGrain<ISurveyGrain>(0), services.GetClock());
        try
        {
            return await GrainCall.Run(survey.GetLimits(), "the cluster", time, cancellationToken);
        }
        catch (LabException)
        {
            return [];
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
