using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Registers the services of a plan. It takes back those that only an earlier plan needed, and touches no others.</summary>
internal sealed class SiloServices(ISiloBuilder silo, SiloStart start)
{
    private readonly Dictionary<string, (object Variant, ServiceDescriptor[] Services)> _parts = new(StringComparer.Ordinal);

    public void Register(SiloPlan plan)
    {
        bool isLaboratory = plan.Options.IsLaboratory;
        AddOnce("checks", isWanted: true, () => StartCheck.AddTo(silo.Services));
        AddOnce("lifecycle", isWanted: true, () => SiloLifecycle.AddTo(silo.Services));
        AddOnce("shared", plan.HasNodes || plan.HasFounders, () => silo.Services.AddSerializer(LabTypeCodec.AddTo).AddHealthChecks());
        AddOnce("step watch", plan.HasNodes || plan.HasFounders, () => StepWatch.AddTo(silo.Services));
        AddOnce("Orleans check", plan.HasNodes || plan.HasFounders, () => OrleansCheck.AddTo(silo.Services));
        AddOnce("lab", plan.Wishes.Lab, silo.Services.TryAddSingleton<OrleansLab>);
        AddOnce("nodes", plan.HasNodes, () => NodeServices.AddTo(silo));
        AddOnce("host's log", isLaboratory, () => HostLogFilters.AddTo(silo.Services));
        AddOnce("ended silos", plan.HasDefaults || plan.HasFounders || plan.SharedDirectory is not null || plan.Options.SetsProbes, silo.UseQuickMembership);
        Keep("clustering", (plan.HasFounders, plan.SharedDirectory, plan.MayBeAlone), () => AddClustering(plan));
        bool hasFiles = plan.Wishes.Files is not null || plan.Data is not null;
        Keep("files", hasFiles, () => NodeServices.AddFilesTo(silo.Services, services => start.Open(services)!));
        AddOnce("node directory", plan.HasDefaults && (plan.Settings!.IsClustered || !isLaboratory), () => NodeDirectory.AddTo(silo));
        Keep("connections", plan.HasDefaults || plan.Wishes.Lab, () =>
        {
            MessageSize.FitAnyGroup(silo.Services);
            silo.UseQuickRetransmission();
        });
        Keep("options", plan, () => PlannedOptions.AddTo(silo, plan));
        FirstServices.Arrange(silo.Services);
    }

    private void AddClustering(SiloPlan plan)
    {
        if (plan.HasFounders)
        {
            RaftClustering.AddTo(silo);
        }
        else if (plan.SharedDirectory is { } path)
        {
            DirectoryClustering.AddTo(silo, path);
        }
        else if (plan.MayBeAlone)
        {
            LoneClustering.AddTo(silo);
        }
    }

    /// <summary>For a part whose services the application may share, such as those of health checks.</summary>
    private void AddOnce(string part, bool isWanted, Action add) => Keep(part, isWanted || _parts.ContainsKey(part), add);

    /// <param name="variant">False if the part is not wanted. Another value than before replaces the part.</param>
    private void Keep(string part, object variant, Action add)
    {
        if (_parts.TryGetValue(part, out (object Variant, ServiceDescriptor[] Services) present) && present.Variant.Equals(variant))
        {
            return;
        }

        _parts.Remove(part);
        Array.ForEach(present.Services ?? [], service => silo.Services.Remove(service));
        if (variant is not false)
        {
            ServiceDescriptor[] others = [.. silo.Services];
            add();
            _parts[part] = (variant, [.. silo.Services.Except(others)]);
        }
    }
}
