using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>What this silo contributes to the health and repair of the cluster.</summary>
internal sealed class LocalSilo(
    SiloNodes nodes,
    SiloLinks links,
    ILocalSiloDetails silo,
    StateMachineRegistry machines,
    IOptions<RaftGrainsOptions> options,
    IServiceProvider services,
    [Clock] TimeProvider time)
{
    public SiloTraits Traits { get; } = new(silo.Name, options.Value.Zone, options.Value.HoldsNodes)
    {
        Versions = options.Value.Versions,
        Engine = options.Value.Engine.ToString(),
        KeepsSpread = options.Value.Silos >= 3,
    };

    /// <summary>With what changes while the silo runs.</summary>
    public SiloTraits CurrentTraits => Traits with
    {
        Stop = services.GetRequiredService<StopStages>().Current,
        Intent = services.GetRequiredService<StopHook>().Intent,
        HasSeat = Founders?.Node is not null,
        Machines = [.. machines.Names.Where(static name => !StateMachineRegistry.IsBuiltIn(name))],
    };

    public SiloHosts Hosts => services.GetRequiredService<SiloHosts>();

    /// <summary>Null with another kind of clustering.</summary>
    public FoundingGroup? Founders => services.GetService<FoundingGroup>();

    private string? WhyNeeded =>
        silo.SiloAddress.Endpoint.Equals(services.GetRequiredService<IOptions<DevelopmentClusterMembershipOptions>>().Value.PrimarySiloEndpoint)
            ? "it is the primary silo of Orleans' development clustering, so the cluster ends with it; use Raft:Members or another clustering"
        : options.Value.StorageProvider == RaftGrainsOptions.MemoryProvider || services.GetKeyedService<IGrainStorage>(options.Value.StorageProvider) is MemoryGrainStorage
            ? "the records of the groups are in the memory of all silos, so some are lost with it; use Raft:Data or a durable grain storage"
        : null;

    public async Task<SiloReport> ReportAsync()
    {
        Task<NodeReport?> seat = Founders?.ReportAsync() ?? Task.FromResult<NodeReport?>(null);
        NodeReport?[] reports = await Task.WhenAll(nodes.All.Select(ReportAsync).Append(seat));
        return new SiloReport(CurrentTraits, [.. reports.OfType<NodeReport>()])
        {
            // The link to an earlier process of a silo says nothing about the one that runs now.
            Unheard = [.. links.Absent.Select(static link => link.Name).OfType<string>().Where(name => !links.Present.Any(link => link.Name == name))],
            Warnings = [.. services.GetServices<ISiloWarnings>().SelectMany(static source => source.Warnings)],
            Limits = [.. services.GetRequiredService<QuotaWatch>().LimitsOf(silo.Name)],
            Waits = services.GetRequiredService<ControlReports>().Waits,
            Repairs = services.GetRequiredService<ControlReports>().Repairs,
            ActiveVersion = services.GetRequiredService<SiloGate>().Gate.Active,
            CanTakeSeat = Founders is { CanTakeSeat: true },
            WhyNeeded = WhyNeeded,
            NeedsFounders = services.GetService<OwnMembership>() is { WasAsked: true },
        };
    }

    /// <inheritdoc cref="ISiloPost.DropNode"/>
    public async Task DropAsync(string group, NodeId node)
    {
        await RetireAsync(group, node);
        await (services.GetService<FileDisks>()?.DropAsync(GrainKeys.Of(group, node), node.Incarnation) ?? Task.CompletedTask);
    }

    /// <inheritdoc cref="ISiloPost.RetireNode"/>
    public Task RetireAsync(string group, NodeId node) =>
        nodes.Find(GrainKeys.Of(group, node))?.Commands.RetireAsync(node.Incarnation) ?? Task.CompletedTask;

    /// <inheritdoc cref="ISiloPost.RepairSeat"/>
    public async Task RepairSeatAsync(NodeRepair repair)
    {
        using CancellationTokenSource limit = new(LongTimeout.Time / 2, time);
        await (repair.From == repair.To ? Founders!.RenewAsync(repair.Node, limit.Token) : Founders!.TakeSeatAsync(repair.Node, limit.Token));
    }

    private async Task<NodeReport?> ReportAsync(NodeServer node)
    {
        NodeReport? report = await node.Status.ReportAsync();
        (long bytes, long quota) = services.GetRequiredService<QuotaWatch>().SizeOf(node);
        return report is null ? null : report with { StateBytes = bytes, QuotaBytes = quota };
    }
}
