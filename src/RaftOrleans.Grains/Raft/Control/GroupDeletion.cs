using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Deletes the nodes of a group whose control has stored the deletion. It needs no absent silo, and can be repeated.</summary>
internal sealed class GroupDeletion(ControlProcess process, IServiceProvider services)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(100);

    /// <summary>Orleans declares a silent silo dead within this time. Until then its node may serve.</summary>
    private static readonly TimeSpan VerdictWithin = TimeSpan.FromSeconds(100);

    private readonly GroupControl _control = process.Control;
    private readonly FileDisks? _files = services.GetService<FileDisks>();
    private readonly long _began = process.Time.GetTimestamp();
    private Task? _noting;

    /// <exception cref="LabException">An active silo, or the storage of the records, does not answer.</exception>
    public async Task RunAsync()
    {
        try
        {
            await Task.WhenAll(_control.Record.Nodes.Select(DeleteAsync));
            await _control.SweepAsync();
            foreach (FormerMember former in _control.Record.Leftovers)
            {
                await AbandonAsync(former.Node.WithoutIncarnation());
            }
        }
        catch (Exception failure) when (failure is LabException || ControlProcess.IsFailedCall(failure))
        {
            string what = $"group '{_control.Name}' has stopped, but its deletion is incomplete";
            string cause = (failure.InnerException ?? failure).Message.TrimEnd('.');
            throw new LabException(LabFailure.Unavailable, $"{Diagnostic.Because(what, cause)}; repeat the command", failure);
        }
    }

    private async Task DeleteAsync(NodeId node)
    {
        Backoff backoff = new(process.Time, RetryAfter);
        while (!await TryDeleteAsync(node))
        {
            await Task.Delay(backoff.Pause, process.Time);
        }
    }

    private async Task<bool> TryDeleteAsync(NodeId node)
    {
        if (await _control.FindMissingHomeAsync(node) is { } home)
        {
            // The silo may just have returned, and have read the record before the deletion.
            await AbandonAsync(node);
            return !process.ActiveSilos.Contains(home);
        }

        try
        {
            await process.AskAsync(node, static grain => grain.Delete(), LongTimeout.Time);
            return true;
        }
        catch (LabException failure) when (failure.InnerException is IOException && _files is not null)
        {
            // The node has stopped, and only its disk fails.
            await AbandonAsync(node);
            return true;
        }
        catch (LabException failure) when (failure.InnerException is SiloUnavailableException or OrleansMessageRejectionException
            && process.Time.GetElapsedTime(_began) < VerdictWithin)
        {
            return false;
        }
    }

    /// <summary>Frees the name of a node without its silo.</summary>
    private async Task AbandonAsync(NodeId node)
    {
        if (_files is not null)
        {
            await (_noting ??= _files.Deleted.AddAsync(_control.Name, _control.Record.History));
            await _files.ForgetAsync(GrainKeys.Of(_control.Name, node), member: int.MaxValue);
            return;
        }

        RaftGrainsOptions options = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value;
        IGrainStorage provider = services.GetRequiredKeyedService<IGrainStorage>(options.StorageProvider);
        await new GrainNodeStorage(provider, GrainKeys.RecordsOfNode(_control.Name, node), SegmentLimits.Of(options)).ClearAsync();
    }
}
