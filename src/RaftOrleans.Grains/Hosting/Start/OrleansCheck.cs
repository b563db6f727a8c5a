using System.Collections.ObjectModel;
using System.ComponentModel;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Warns at the start if Orleans or .NET has changed an internal, and degrades health if a guarantee needs it.</summary>
/// <remarks>docs/internals/orleans.md lists all reliances. Some only a test can check, so an untested version is a warning too.</remarks>
internal sealed partial class OrleansCheck(IServiceProvider services, ILogger<OrleansCheck> logger) : ISiloPart, ISiloWarnings
{
    private readonly ILogger _logger = new GuardedLogger(logger);

    public IReadOnlyList<Probe> Probes { get; init; } =
    [
        new("the socket of a connection", "links are slower, and connections recover more slowly after a cut", HasSocket),
        new("its transport", "links cannot replace a silent connection, and only probes find an ended silo", HasOwnTransport, Guarantee: 8),
        new("the fields of a connection", "grain calls keep failing on a dead one", static _ => OrleansConnections.CanWatch, Guarantee: 8),
        new("the cache of grain addresses", "calls can fail while a silo stops", HasCache),
        new("the services of its distributed directory", "the groups of a lost silo wait 30 s", static _ => NodeDirectory.CanCopy),
        new("the registration of startup tasks", "they can run before the groups exist", static _ => StartOrder.RecognizesTasks),
        new("the handler of fatal errors", "a silo that is declared dead aborts its process", HasDeadSiloStop),
        new("the rows of its list of silos", "that list does not store their new fields, such as a silo's metadata", StoresWholeRows),
        new("the records of transactions or journals", "a split can halve a transaction or lose an event", HasRecords, Guarantee: 2),
        new("the protocol of transactions", "a second activation can halve a transaction", KnowsTransactions, Guarantee: 2),
        new("the fields of a comparer", "a snapshot can lose a collection's comparer", static _ => SeesComparers(), Guarantee: 1),
        new("the events of a collection", "a snapshot can lose their handlers", static _ => SeesSubscribers(), Guarantee: 1),
    ];

    public IEnumerable<string> Warnings { get; private set; } = [];

    /// <summary>The version with which this library was built and tested.</summary>
    public Version Tested { get; init; } = VersionOf(OrleansVersion.Tested)!;

    private static Version? Running => VersionOf(OrleansVersion.Running);

    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<OrleansCheck>().AddFromExisting<ISiloPart, OrleansCheck>();
        services.AddFromExisting<ISiloWarnings, OrleansCheck>();
    }

    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Runtime, _ => CheckAsync());

    public Task CheckAsync()
    {
        if (Running is { } running && running > Tested)
        {
            LogUntested(_logger, running, Tested);
        }

        foreach (Probe changed in Probes.Where(probe => !Holds(probe)))
        {
            LogChanged(_logger, changed.Subject, changed.Consequence);
            if (changed.Guarantee is { } number)
            {
                Warnings = [.. Warnings, $"it cannot keep guarantee {number}, because Orleans or .NET has changed {changed.Subject}"];
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>Leaves out the patch, which counts as tested.</summary>
    private static Version? VersionOf(string? text) =>
        text?.Split('.') is [var major, var minor, ..] && Version.TryParse($"{major}.{minor}", out Version? version) ? version : null;

    private static bool CoreHas(Predicate<Type> isWanted) => Array.Exists(typeof(ConnectionOptions).Assembly.GetTypes(), isWanted);

    private static bool HasSocket(IServiceProvider silo) => CoreHas(QuickRetransmission.HasSocket);

    private static bool HasOwnTransport(IServiceProvider silo) =>
        CoreHas(typeof(IConnectionFactory).IsAssignableFrom) && silo.GetKeyedServices<IConnectionFactory>(KeyedService.AnyKey).Any();

    private static bool HasCache(IServiceProvider silo) => silo.GetService<LeavingSilos>() is not { Cache: null };

    private static bool StoresWholeRows(IServiceProvider silo) =>
        silo.GetService<IMembershipTable>() is not DocumentMembershipTable || MemberRecord.Covers(typeof(MembershipEntry));

    private static bool HasRecords(IServiceProvider silo) =>
        !StoresGrains(silo) || ActivationFence.Records.Append(JournalGuard.Interface).All(Exists);

    private static bool KnowsTransactions(IServiceProvider silo) => !StoresGrains(silo) || TransactionGuard.KnowsProtocol;

    private static bool StoresGrains(IServiceProvider silo) => silo.GetService<StorageLayout>() is not null;

    private static bool SeesComparers() => Comparers.DelegateOf(Comparer<string>.Create(string.CompareOrdinal)) is not null
        && Comparers.DelegateOf(EqualityComparer<string>.Create(string.Equals)) is not null;

    private static bool SeesSubscribers()
    {
        ObservableCollection<string> watched = [];
        watched.CollectionChanged += static (_, _) => { };
        ((INotifyPropertyChanged)watched).PropertyChanged += static (_, _) => { };
        return CollectionShape.CountSubscribers(watched.GetType(), watched) == 2;
    }

    private static bool HasDeadSiloStop(IServiceProvider silo) =>
        silo.GetService<ClosedPorts>() is null || !OrleansCode.Declares(silo.GetRequiredService<IFatalErrorHandler>().GetType());

    /// <summary>A silo has loaded all packages of Orleans that it uses, and their names begin the names of their types.</summary>
    private static bool Exists(string type) => AppDomain.CurrentDomain.GetAssemblies()
        .Where(assembly => assembly.GetName().Name == string.Join('.', type.Split('.')[..2]))
        .All(assembly => assembly.GetType(type) is not null);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This version of RaftOrleans was tested with Orleans {Tested}, not with {Running}."
            + " Test a stop and a crash of your silos, or upgrade RaftOrleans")]
    private static partial void LogUntested(ILogger logger, Version running, Version tested);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Orleans or .NET has changed {Subject}, so {Consequence}. Upgrade RaftOrleans, or return to the earlier version")]
    private static partial void LogChanged(ILogger logger, string subject, string consequence);

    private bool Holds(Probe probe)
    {
        try
        {
            return probe.Holds(services);
        }
        catch (Exception)
        {
            // A missing type or member is a change too, and must not stop the silo.
            return false;
        }
    }

    /// <param name="Subject">Completes "Orleans or .NET has changed".</param>
    /// <param name="Guarantee">The number of the manual's guarantee that rests on it, if any.</param>
    internal sealed record Probe(string Subject, string Consequence, Func<IServiceProvider, bool> Holds, int? Guarantee = null);
}
