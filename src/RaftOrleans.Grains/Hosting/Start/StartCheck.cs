using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Checks that the finished silo is the one that was asked for. What could lose data stops the start; other conflicts are warnings.</summary>
internal sealed partial class StartCheck(IServiceCollection registered, IServiceProvider services) : IConfigurationValidator
{
    /// <summary>Without these, a silo would run in memory, alone or unprotected.</summary>
    private static readonly string[] VitalKeys =
        ["Raft:Data", "Raft:Members", "Raft:Members:0", "Raft:Cluster", "Raft:Secret", "Raft:SecretFile", PortProtection.Setting];

    private readonly SiloStart _start = services.GetRequiredService<SiloStart>();
    private readonly ILogger _logger = new GuardedLogger(services.GetRequiredService<ILogger<StartCheck>>());

    /// <summary>Runs before the other validators, which would only report the consequences.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.Insert(0, ServiceDescriptor.Transient<IConfigurationValidator>(provider => new StartCheck(services, provider)));

    /// <exception cref="OrleansConfigurationException">There are errors; the message names all.</exception>
    public static void RequireNone(IReadOnlyList<string> errors)
    {
        if (errors.Count > 0)
        {
            throw LateRefusal.AtStart(Diagnostic.All(errors));
        }
    }

    public void ValidateConfiguration()
    {
        SiloPlan plan = _start.Plan;
        List<string> errors = [.. plan.Errors];
        List<string> warnings = [.. plan.Warnings, .. _start.Warnings, .. SiloIdentity.FindConflicts(plan.Options, services), .. MessageSize.FindConflicts(services)];
        warnings.AddRange(_start.LateWarnings.SelectMany(find => find(services)).Distinct(StringComparer.Ordinal));
        bool isTest = plan.Wishes.TestCluster || TestHosts.IsIn(registered);
        AskedProvider.Check(registered, services, isTest || plan.Options.AllowReplacedProviders, errors, warnings);
        if (plan is { HasNodes: true, Wishes: { TestCluster: false, Files: null } } && services.GetService<IConfiguration>() is { } configuration)
        {
            FindUnread(configuration, errors, warnings);
        }

        string disks = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.StorageProvider;
        if (plan.HasDefaultData && disks != RaftGrainsOptions.FileProvider)
        {
            errors.Add($"Development would move the disks of nodes from the grain storage '{disks}' to files; name it in AddRaftGrains");
        }
        else if (plan is { Data: not null, Wishes: { Silo: false, ConfiguredProvider: false, ConfiguredFounders: false } }
            && disks != RaftGrainsOptions.FileProvider)
        {
            errors.Add($"Raft:Data is '{plan.Data}', but the code keeps the disks of nodes in the {nameof(RaftGrainsOptions.StorageProvider)} '{disks}'; remove one of them");
        }

        warnings.ForEach(LogConflict);
        RequireNone(errors);

        // These would only repeat the consequences of an error above. The silo of a test serves no user.
        RequireNone(isTest ? [] : [.. LoneCheck.FindErrors(_start, services), .. MemoryCheck.FindErrors(_start, services)]);
        if (services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId == SettingNames.ClusterName)
        {
            LogClusterId(SettingNames.ClusterName);
        }
    }

    private void FindUnread(IConfiguration configuration, List<string> errors, List<string> warnings)
    {
        const string remedy = "but the silo was set up without it. Set it above the first call of AddRaftSilo or UseOrleans; AddOrleans reads no configuration";
        foreach ((string key, _) in configuration.GetSection(SettingNames.Section).AsEnumerable().Except(_start.Keys).Where(static one => one.Value is not null))
        {
            (VitalKeys.Contains(key, StringComparer.OrdinalIgnoreCase) ? errors : warnings).Add($"{key} is set, {remedy}");
        }

        if (!_start.Plan.Wishes.Provider)
        {
            errors.AddRange(ProviderBuilders.FindIn(configuration).Select(static path => $"{path}:ProviderType is Raft, {remedy}"));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Conflict}")]
    private partial void LogConflict(string conflict);

    [LoggerMessage(Level = LogLevel.Information, Message = "Clients of this cluster need Orleans:ClusterId={ClusterId}. The same setting gives the silos another one")]
    private partial void LogClusterId(string clusterId);
}
