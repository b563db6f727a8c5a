using System.Globalization;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;

namespace RaftOrleans.Testing;

/// <summary>Silos with Raft on Orleans' TestingHost. The cluster also stands for its group <c>default</c>, a key-value store.</summary>
/// <remarks>Its silos share their disks and always reach each other, unlike <see cref="RaftTestSilos"/>.</remarks>
public sealed class RaftTestCluster : RaftTestGroup, IAsyncDisposable
{
    /// <summary>Without options, the start gets more time than the later waits, because a busy machine may need it.</summary>
    private static readonly RaftTestOptions Patient = new();

    private readonly ConcurrentDictionary<string, RaftTestGroup> _groups = new(StringComparer.Ordinal);
    private readonly TestSetup _setup;
    private int _heldGroups;

    private RaftTestCluster(InProcessTestCluster host, TestSetup setup)
        : base(() => ServicesOf(host), GroupSpecification.DefaultName) => (Host, _setup) = (host, setup);

    /// <summary>Orleans' test cluster.</summary>
    public InProcessTestCluster Host { get; }

    /// <summary>The Orleans client, which calls the application's grains.</summary>
    public IClusterClient Client => Host.Client;

    /// <summary>Orleans' <c>GetActiveSilos</c> appends to a log that is not thread-safe.</summary>
    private IEnumerable<InProcessSiloHandle> RunningSilos => Host.Silos.Where(static silo => silo.IsActive);

    private bool HasOneSilo => RunningSilos.Count() == 1;

    /// <summary>Starts silos, and waits until each group is spread over them and has a leader.</summary>
    /// <param name="nodes">The number of nodes of the group <c>default</c>; 1 to 99.</param>
    /// <param name="silos">The number of silos; 1 to 25.</param>
    /// <param name="configureSilo">The application's set-up of each silo, such as its storage providers.</param>
    /// <param name="configure">Any other set-up, such as services that the client needs too.</param>
    /// <exception cref="ArgumentOutOfRangeException">A number is out of its range.</exception>
    /// <exception cref="TimeoutException">A silo has not started in time, or a group has no leader; the message names it.</exception>
    public static Task<RaftTestCluster> StartAsync(
        int nodes = 3,
        int silos = 1,
        Action<ISiloBuilder>? configureSilo = null,
        Action<InProcessTestClusterBuilder>? configure = null,
        CancellationToken cancellationToken = default) => StartAsync(Patient, nodes, silos, configureSilo, configure, cancellationToken);

    /// <inheritdoc cref="StartAsync(int, int, Action{ISiloBuilder}, Action{InProcessTestClusterBuilder}, CancellationToken)"/>
    /// <param name="options">The options of Raft, a fake clock, and the timeout.</param>
    [OverloadResolutionPriority(1)]
    [SuppressMessage("ApiDesign", "RS0026", Justification = "The required first parameter distinguishes the overloads.")]
    public static async Task<RaftTestCluster> StartAsync(
        RaftTestOptions options,
        int nodes = 3,
        int silos = 1,
        Action<ISiloBuilder>? configureSilo = null,
        Action<InProcessTestClusterBuilder>? configure = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, GroupSpecification.MaxNodes);
        TestSetup setup = new(silos, options);
        configureSilo += silo => silo.Services.AddSingleton(_ => new GroupSpecification
        {
            Name = GroupSpecification.DefaultName,
            Nodes = nodes,
            Options = setup.OptionsOfDefaultGroup(GroupKeys.Read(silo.Configuration.GetSection(SettingNames.Section), [])),
        });
        return await DeployAsync(silos, configureSilo, configure, setup, waitsForGroups: true, cancellationToken);
    }

    /// <summary>Runs a scenario on silos of its own, and throws unless it holds. A run that a stall of the machine spoils is repeated twice at most.</summary>
    /// <param name="nameOrFile">A built-in scenario, or a file in the working directory, beside the test's source file, or in a folder above that.</param>
    /// <param name="silos">The number of silos; 1 to 25.</param>
    /// <param name="configureSilo">The application's set-up of each silo.</param>
    /// <param name="sourceFile">The compiler sets it.</param>
    /// <exception cref="FileNotFoundException">There is no such scenario.</exception>
    /// <exception cref="ScenarioFormatException">The file is invalid; the message names the line.</exception>
    /// <exception cref="InvalidOperationException">The scenario does not hold; the message has its steps.</exception>
    /// <exception cref="TimeoutException">The machine has stalled in each run.</exception>
    /// <remarks>A scenario that needs the simulator runs there, which <see cref="ScenarioResult.World"/> tells.</remarks>
    public static async Task<ScenarioResult> RunScenarioAsync(
        string nameOrFile,
        int silos = 1,
        Action<ISiloBuilder>? configureSilo = null,
        [CallerFilePath] string sourceFile = "",
        CancellationToken cancellationToken = default)
    {
        Scenario scenario = ScenarioTest.Load(nameOrFile, sourceFile);
        if (LiveScenario.WhyNotLive(scenario) is not null)
        {
            return ScenarioTest.RequireHeld(scenario, ScenarioRunner.RunSimulated(scenario, ScenarioTest.Options, cancellationToken));
        }

        await using RaftTestCluster cluster = await DeployAsync(silos, configureSilo);

        // The few threads of a test framework's context would delay the steps.
        LiveScenario live = new(cluster.Lab, scenario, ScenarioTest.Options);
        return ScenarioTest.RequireHeld(scenario, await Task.Run(() => live.RunAsync(cancellationToken), cancellationToken));
    }

    /// <summary>A group that the application has registered.</summary>
    public RaftTestGroup Group(string name) =>
        name == Name ? this : _groups.GetOrAdd(name, _ => new RaftTestGroup(() => ServicesOf(Host), name) { Timeout = Timeout });

    /// <summary>Creates a key-value store that is held from its start, so the same steps give the same run on any machine.</summary>
    /// <param name="nodes">The number of nodes; by default one for each log, and at least 3.</param>
    /// <param name="logs">The initial logs of n1, n2 and so on, as the term of each entry.</param>
    /// <param name="options">Changes the default options.</param>
    /// <param name="bug">A known bug of its nodes, such as <c>commit-earlier-term</c>.</param>
    /// <param name="seed">Decides the election timeouts, and the losses of faulty links.</param>
    /// <exception cref="LabException">An argument is invalid.</exception>
    public async Task<RaftTestGroup> CreateHeldGroupAsync(
        int? nodes = null, long[][]? logs = null, Func<RaftOptions, RaftOptions>? options = null, string? bug = null, long seed = 1)
    {
        GroupSpecification group = new()
        {
            Name = $"held-{Interlocked.Increment(ref _heldGroups)}",
            Nodes = nodes ?? Math.Max(3, logs?.Length ?? 0),
            Logs = logs?.Index().ToDictionary(static log => log.Index + 1, static IReadOnlyList<long> (log) => [.. log.Item]),
            Options = options?.Invoke(RaftOptions.Default) ?? RaftOptions.Default,
            BrokenRule = bug,
            ExactSeed = seed,
        };
        if (group.Logs is not null && InitialLogs.FindMismatch(group.Logs) is { } mismatch)
        {
            throw new LabException(LabFailure.Invalid, $"{nameof(logs)} {mismatch}");
        }

        await Lab.CreateGroupAsync(group);
        return Group(group.Name);
    }

    /// <summary>A service of the client, or else of the only silo. A service of one of several silos would end when the test kills that silo.</summary>
    /// <exception cref="InvalidOperationException">There is no such service.</exception>
    public T GetService<T>()
        where T : notnull => Client.ServiceProvider.GetService<T>() ?? (HasOneSilo ? SiloServices.GetRequiredService<T>() : throw new InvalidOperationException(
            $"the client has no {typeof(T)}; register it for silos and client with configure: test => test.ConfigureHost(...), or take it from Host.Silos"));

    /// <summary>Kills the silo on which a node was. Its grains and nodes start again on the other silos, the nodes with their disks.</summary>
    /// <exception cref="ArgumentException">That silo does not run.</exception>
    /// <exception cref="InvalidOperationException">It is the only silo.</exception>
    public async Task KillSiloAsync(NodeStatus of, CancellationToken cancellationToken = default)
    {
        await _setup.InRealTimeAsync(() => Host.KillSiloAsync(SiloOf(of), cancellationToken));

        // Until the others and the client have noticed, they would send the test's next call to that silo.
        await Host.WaitForLivenessToStabilizeAsync(didKill: true).WaitAsync(cancellationToken);
        await _setup.InRealTimeAsync(() => WaitForRemindersAsync(cancellationToken));
    }

    /// <summary>In every group, cuts the nodes on the silo of a node off from the others. Grain calls between the silos still pass.</summary>
    /// <exception cref="ArgumentException">That silo does not run.</exception>
    /// <exception cref="InvalidOperationException">There is nothing to cut: no group has nodes both on that silo and on another.</exception>
    public async Task IsolateSiloAsync(NodeStatus of, CancellationToken cancellationToken = default)
    {
        string silo = SiloOf(of).Name;
        bool hasCut = false;
        foreach (RaftTestGroup group in (await Lab.GetGroupsAsync(cancellationToken)).Select(Group))
        {
            ILookup<bool, NodeId> isThere = (await group.WaitForWholeStatusAsync(cancellationToken)).Nodes.ToLookup(node => node.Silo == silo, static node => node.Id);
            if (isThere.Count == 2)
            {
                IEnumerable<LinkTarget> links = NetworkActions.Between([.. isThere[true]], [.. isThere[false]], oneWay: false);
                await group.Control.Group.InjectAsync(links.Select(static link => new LinkFault.Cut(link)), cancellationToken);
                hasCut = true;
            }
        }

        if (!hasCut)
        {
            throw new InvalidOperationException(
                $"no group has nodes both on silo '{silo}' and on another, so there is no link to cut.\n{await GroupReport.WriteAsync(Lab, Name, cancellationToken)}");
        }
    }

    /// <summary>Heals the network of every group.</summary>
    public async Task HealAllAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll((await Lab.GetGroupsAsync(cancellationToken)).Select(group => Lab.Group(group).HealAsync(cancellationToken)));

    /// <summary>Stops the silos.</summary>
    public async ValueTask DisposeAsync()
    {
        await _setup.InRealTimeAsync(async () =>
        {
            await Host.StopAllSilosAsync();
            await Host.DisposeAsync();
        });
        _setup.Dispose();
    }

    /// <summary>Starts silos without the group <c>default</c>.</summary>
    internal static Task<RaftTestCluster> DeployAsync(
        int silos, Action<ISiloBuilder>? configureSilo, Action<InProcessTestClusterBuilder>? configure = null) =>
        DeployAsync(silos, configureSilo, configure, new TestSetup(silos, Patient), waitsForGroups: false, CancellationToken.None);

    private static async Task<RaftTestCluster> DeployAsync(
        int silos,
        Action<ISiloBuilder>? configureSilo,
        Action<InProcessTestClusterBuilder>? configure,
        TestSetup setup,
        bool waitsForGroups,
        CancellationToken cancellation)
    {
        RaftTestOptions options = setup.Options;
        SiloLog log = new(options.Output);
        InProcessTestClusterBuilder builder = new((short)silos);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureHost(RaftTestHost.Setup(silos));
        builder.ConfigureHost(static host => host.Logging.ClearProviders());
        builder.ConfigureSiloHost((_, host) => options.ConfigureHost?.Invoke(host));
        configure?.Invoke(builder);
        builder.ConfigureClient(setup.Configure);
        builder.ConfigureSilo((own, silo) =>
        {
            configureSilo?.Invoke(silo);
            options.ConfigureSilo?.Invoke(silo, int.Parse(own.SiloName.Split('_')[^1], CultureInfo.InvariantCulture));
            setup.AddTo(silo.Services);
            log.AddTo(silo.Services, own.SiloName);
        });
        RaftTestCluster cluster = new(builder.Build(), setup);
        cluster.Timeout = options == Patient ? cluster.Timeout : options.Timeout;
        try
        {
            await setup.InRealTimeAsync(() => Wait.RunAsync(
                options.Timeout, options.TimeoutClock, wait => cluster.DeployAsync(waitsForGroups, wait), log.ToString, cancellation));
            return cluster;
        }
        catch
        {
            // The cause of the failed start may block the stop too.
            await cluster.DisposeAsync().AsTask().WaitAsync(options.Timeout, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private static IEnumerable<IServiceProvider> ServicesOf(InProcessTestCluster host) =>
        host.Silos.Where(static silo => silo.IsActive).Select(static silo => silo.ServiceProvider);

    private async Task DeployAsync(bool waitsForGroups, Wait wait)
    {
        await wait.ForAsync("the start of its silos", Host.DeployAsync(wait.Token));

        // Orleans continues after 100 ms, even if the silos do not know each other yet.
        await wait.ForAsync(
            "the silos to learn the list of silos",
            ServicesOf(Host).Select(static silo => silo.GetRequiredService<IClusterMembershipService>().Refresh().AsTask()));
        if (waitsForGroups)
        {
            await WaitForRegisteredAsync(SiloServices, Group, wait);
        }

        await wait.ForAsync("the silos to load their reminders", WaitForRemindersAsync(wait.Token));
    }

    private Task WaitForRemindersAsync(CancellationToken cancellation) =>
        Task.WhenAll(ServicesOf(Host).Select(silo => ReminderLoading.WaitAsync(silo, cancellation)));

    private InProcessSiloHandle SiloOf(NodeStatus of) => HasOneSilo
        ? throw new InvalidOperationException("only one silo runs, so no other could continue; start the cluster with more, such as silos: 3")
        : RunningSilos.FirstOrDefault(silo => silo.Name == of.Silo)
            ?? throw new ArgumentException($"silo '{of.Silo}' of {of.Id} does not run; read the node's status again to find its new silo", nameof(of));
}
