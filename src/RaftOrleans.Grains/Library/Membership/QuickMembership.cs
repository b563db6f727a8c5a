using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Decides when a silo counts as dead. Both methods may be called repeatedly.</summary>
internal static partial class QuickMembership
{
    /// <summary>Limits the silence of a silo, if the user has set a limit. Otherwise Orleans' probes stay as they are.</summary>
    public static void DeclareLostAfter(this ISiloBuilder silo, RaftSiloOptions options)
    {
        if (!options.SetsProbes)
        {
            return;
        }

        IServiceCollection services = silo.Services;
        if (!services.Any(static service => service.ServiceType == typeof(FixedProbes)))
        {
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<ClusterMembershipOptions>>(static all => all.GetRequiredService<FixedProbes>()));
            services.Insert(0, ServiceDescriptor.Singleton<IPostConfigureOptions<ClusterMembershipOptions>>(static all => all.GetRequiredService<FixedProbes>()));
        }

        services.AddSingleton(all => new FixedProbes(options.ProbeTimeout, options.MissedProbes, all.GetRequiredService<ILogger<RaftSiloOptions>>()));
        DeadSiloStop.AddTo(services);
    }

    /// <summary>Declares silos dead as soon as their processes have ended, with any clustering. It changes no option.</summary>
    public static void UseQuickMembership(this ISiloBuilder silo)
    {
        if (!silo.Services.Any(static service => service.ServiceType == typeof(ClosedPorts)))
        {
            SiloWorker.Add<ClosedPorts>(silo.Services);
        }

        DeadSiloStop.AddTo(silo.Services);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Raft:LostAfter (or Cluster:ProbeTimeout and Cluster:MissedProbes) asks for {Missed} probes of {Timeout}, which replaces the application's {Replaced}. Remove one of the two settings")]
    private static partial void LogReplaced(ILogger logger, int missed, TimeSpan timeout, string replaced);

    /// <summary>Sets the probes before and after the application's configuration. A difference in between is a setting of the application.</summary>
    private sealed class FixedProbes(TimeSpan timeout, int missed, ILogger logger)
        : IConfigureOptions<ClusterMembershipOptions>, IPostConfigureOptions<ClusterMembershipOptions>
    {
        private bool _hasWarned;

        public void Configure(ClusterMembershipOptions options)
        {
            options.NumMissedProbesLimit = missed;

            // Orleans would shorten it to a half between fast silos, and so probe twice as often and give a silo up in half the time.
            options.MinProbeTimeout = options.MaxProbeTimeout = options.ProbeTimeout = timeout;
        }

        public void PostConfigure(string? name, ClusterMembershipOptions options)
        {
            string[] found = Describe(options);
            Configure(options);
            if (string.Join(", ", found.Except(Describe(options))) is { Length: > 0 } replaced && !Interlocked.Exchange(ref _hasWarned, true))
            {
                LogReplaced(new GuardedLogger(logger), missed, timeout, replaced);
            }
        }

        private static string[] Describe(ClusterMembershipOptions options) =>
        [
            $"{nameof(ClusterMembershipOptions)}.{nameof(options.ProbeTimeout)} = {options.ProbeTimeout}",
            $"{nameof(ClusterMembershipOptions)}.{nameof(options.MinProbeTimeout)} = {options.MinProbeTimeout}",
            $"{nameof(ClusterMembershipOptions)}.{nameof(options.MaxProbeTimeout)} = {options.MaxProbeTimeout}",
            $"{nameof(ClusterMembershipOptions)}.{nameof(options.NumMissedProbesLimit)} = {options.NumMissedProbesLimit}",
        ];
    }
}
