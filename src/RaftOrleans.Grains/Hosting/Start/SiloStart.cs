using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Collects the wishes of all entry points, and keeps the services of the silo in step with them.</summary>
/// <remarks>
/// A host does not tell when its set-up ends. So each new wish, and each new source of configuration, leads to <see cref="SiloPlan.Resolve"/> and
/// <see cref="SiloServices.Register"/> again. <see cref="StartCheck"/> examines the result.
/// </remarks>
internal sealed class SiloStart
{
    private readonly IServiceCollection _services;
    private readonly IConfiguration _configuration;
    private SiloServices? _registered;
    private (string Data, WriteAheadLog Log)? _opened;

    private SiloStart(IServiceCollection services, IConfiguration configuration)
    {
        RuntimeNeeds.RequireForSilo();
        (_services, _configuration) = (services, configuration);
        Plan = new SiloPlan(new SiloWishes { DefaultData = DevelopmentData.Find(services) });
        services.AddSingleton(this);
        WatchSources();
    }

    public SiloPlan Plan { get; private set; }

    /// <summary>The section <c>Raft</c> as the plan has read it.</summary>
    public KeyValuePair<string, string?>[] Keys { get; private set; } = [];

    /// <summary>What the entry points have noticed. The log does not exist yet.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Each finds warnings that need the finished services.</summary>
    public List<Func<IServiceProvider, IEnumerable<string>>> LateWarnings { get; } = [];

    public static SiloStart Of(IServiceCollection services, IConfiguration configuration) =>
        (SiloStart?)services.FirstOrDefault(static service => service.ServiceType == typeof(SiloStart))?.ImplementationInstance ?? new(services, configuration);

    /// <summary>Records a wish of a silo.</summary>
    public static SiloStart Wish(ISiloBuilder silo, Func<SiloWishes, SiloWishes> wish)
    {
        SiloStart start = Of(silo.Services, silo.Configuration);
        start._registered ??= new SiloServices(silo, start);
        start.Wish(wish);
        return start;
    }

    /// <summary>Records a wish of a host, which may become a silo later.</summary>
    public void Wish(Func<SiloWishes, SiloWishes> wish)
    {
        SiloWishes wishes = wish(Plan.Wishes);
        KeyValuePair<string, string?>[] keys = [.. _configuration.GetSection(SettingNames.Section).AsEnumerable()];
        if (wishes != Plan.Wishes || !keys.SequenceEqual(Keys))
        {
            (Plan, Keys) = (SiloPlan.Resolve(wishes, _configuration), keys);
        }

        if (_opened is (var data, var log) && data != Plan.Data)
        {
            log.Dispose();
            _opened = null;
        }

        _registered?.Register(Plan);
    }

    public bool HasKey(string name) =>
        Array.Exists(Keys, setting => setting.Key.Equals($"{SettingNames.Section}:{name}", StringComparison.OrdinalIgnoreCase));

    /// <summary>Reads the section for the checks of a plan that ignores it. It may be the application's own, so it has no errors.</summary>
    public RaftSiloOptions ReadKeys() => new RaftSiloKeys(new ConfigurationBuilder().AddInMemoryCollection(Keys).Build(), []).Read();

    /// <summary>Opens the files of the silo, once.</summary>
    /// <returns>Null if it has none.</returns>
    /// <exception cref="OrleansConfigurationException">The plan has errors, or its directory cannot be used.</exception>
    public WriteAheadLog? Open(IServiceProvider services)
    {
        StartCheck.RequireNone(Plan.Errors);
        if (Plan.Data is not { } data)
        {
            return Plan.Wishes.Files;
        }

        string path = Plan.HasDefaultData ? DevelopmentData.OfSilo(Plan, services) : data;
        IConfiguration clustering = _configuration.GetSection(SettingNames.OrleansClustering);
        try
        {
            _opened ??= (data, Plan.Options.OpenData(() => DataDirectory.Open(path, Plan.Options, clustering)));
            return _opened.Value.Log;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or StorageDamagedException)
        {
            throw LateRefusal.AtStart(Diagnostic.Because(
                $"{SettingNames.Section}:{nameof(RaftSiloOptions.Data)} is '{path}', which cannot be used", failure.Message));
        }
    }

    /// <summary>A new source reports a change on the thread that adds it. A file that is saved reports one on another thread, and must not count.</summary>
    private void WatchSources()
    {
        if (_configuration is IConfigurationBuilder { Sources: { Count: var count } sources } && !_services.IsReadOnly)
        {
            _configuration.GetReloadToken().RegisterChangeCallback(
                _ =>
                {
                    WatchSources();
                    if (sources.Count != count && !_services.IsReadOnly)
                    {
                        Wish(static wishes => wishes);
                    }
                },
                state: null);
        }
    }
}
