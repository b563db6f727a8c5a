using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Runs a <see cref="LeasedDirectory"/> in a silo, and ties the silo's activations to its lease.</summary>
internal sealed partial class SiloLeases : ISiloPart, IDisposable
{
    /// <summary>
    /// Calls that waited for an activation are forwarded when it ends. Their callers fail them once this silo is dead, and Orleans does not tell when they
    /// are answered.
    /// </summary>
    private static readonly TimeSpan ForwardingTime = TimeSpan.FromSeconds(1);

    private readonly IGrainContextAccessor _contexts;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private readonly ConcurrentDictionary<IGrainContext, LeaseClaim> _claims = new();

    public SiloLeases(string group, RaftGrainDirectoryOptions options, IServiceProvider services)
    {
        (_time, _timeout) = (services.GetClock(), options.Timeout);
        _contexts = services.GetRequiredService<IGrainContextAccessor>();
        _logger = new GuardedLogger(services.GetRequiredService<ILogger<SiloLeases>>());
        Silos = new OrleansSiloList(
            services.GetRequiredService<ILocalSiloDetails>().SiloAddress,
            services.GetRequiredService<IClusterMembershipService>(),
            services.GetRequiredService<SiloLinks>());
        Unlisted = ActivatorUtilities.CreateInstance<UnlistedSilos>(services, _time);
        ClusterMetrics? metrics = services.GetService<ClusterMetrics>();
        ClusterMembershipOptions probes = services.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value;
        Directory = new LeasedDirectory(
            client => GroupClients.ForProvider(services, group, client),
            Silos,
            GroupGrainDirectory.SiloOf,
            _time,
            new LeaseOptions
            {
                Length = options.Lease,
                LostAfter = probes.ProbeTimeout * probes.NumMissedProbesLimit,
                Client = options.Client,
                Ended = ReportEnd,
            });

        void ReportEnd(LeaseEnd reason, int activations)
        {
            metrics?.CountLostLease(reason);
            bool ends = activations > 0 || reason == LeaseEnd.Revoked;
            LogOver(group, Explain(reason), ends ? $"It ends its {activations} activations in that grain directory" : "Calls wait until it has a new one");
        }
    }

    public LeasedDirectory Directory { get; }

    public OrleansSiloList Silos { get; }

    public UnlistedSilos Unlisted { get; }

    private HeldLease Held => Directory.Leases.Held;

    /// <summary>A silo has its lease from before its first grain is activated until its last one has ended.</summary>
    /// <remarks>Renewals run on the thread pool, so that they do not wait for the scheduler of the lifecycle.</remarks>
    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Providers, _ => Task.Run(Directory.Leases.Start, CancellationToken.None));
        lifecycle.On(SiloSteps.EndProviders, StopAsync);
    }

    public void Dispose() => Directory.Dispose();

    /// <summary>Ties the activation that calls to the lease.</summary>
    public void Claim(GrainAddress address)
    {
        if (_contexts.GrainContext is { } activation && activation.GrainId == address.GrainId && !Holds(activation))
        {
            ReleaseAfterwardsAsync(activation, _claims[activation] = Held.Claim(new Activation(activation, Directory))).Ignore();
        }
    }

    /// <summary>Whether an activation is in the directory, so that it may only answer under the lease.</summary>
    public bool Holds(IGrainContext activation) => _claims.ContainsKey(activation);

    /// <summary>Whether an activation may answer. Without a lease, this waits for the next one as long as a call to the directory may take.</summary>
    public async ValueTask<bool> CoversAsync(IGrainContext activation)
    {
        try
        {
            return _claims.TryGetValue(activation, out LeaseClaim? claim) && (Held.Covers(claim) || await Held.CoversAsync(claim).AsTask().WaitAsync(_timeout, _time));
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private static string Explain(LeaseEnd reason) => reason switch
    {
        LeaseEnd.Stalled => "this process was paused or had no free thread for most of the lease",
        LeaseEnd.Doubted => "a renewal was late, and the group did not commit the next one in time",
        LeaseEnd.Revoked => "the cluster has declared this silo dead",
        LeaseEnd.Forgotten => "the group no longer has the latest renewal; it was restored or recreated, or this silo was declared dead",
        _ => "it has reached no leader in time",
    };

    private async Task StopAsync(CancellationToken cancellation)
    {
        await Directory.Leases.StopAsync(givesBack: Silos.HasOthers);
        await Task.Delay(Silos.HasOthers ? ForwardingTime : TimeSpan.Zero, _time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReleaseAfterwardsAsync(IGrainContext activation, LeaseClaim claim)
    {
        await activation.Deactivated.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _claims.TryRemove(activation, out _);
        Held.Release(claim);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo has lost its lease in group '{Group}': {Reason}. {Consequence}")]
    private partial void LogOver(string group, string reason, string consequence);

    private sealed class Activation(IGrainContext context, LeasedDirectory directory) : IActivation
    {
        public Task<bool> ConfirmAsync() => GroupGrainDirectory.ConfirmAsync(directory, context.Address);

        /// <remarks>With this code, Orleans does not try to remove the entry of the activation.</remarks>
        public void End() => context.Deactivate(new DeactivationReason(
            DeactivationReasonCode.DirectoryFailure, "the silo has lost its lease in the grain directory, so others may activate the grain"));
    }
}
