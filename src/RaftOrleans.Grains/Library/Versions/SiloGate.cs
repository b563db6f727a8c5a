using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Surveys the cluster from this silo.</summary>
internal delegate Task<ClusterView> ClusterSurvey();

/// <summary>The <see cref="VersionGate"/> of this silo, with its shared document and its files.</summary>
internal sealed partial class SiloGate : IGateProcess
{
    // A lone silo has both in its files. It would hand a name with a slash over to a founding group (see FormerGroups).
    public const string SharedName = "cluster-mark";
    public const string OwnName = "mark";

    private readonly IServiceProvider _services;
    private readonly RaftGrainsOptions _options;
    private readonly LogDocuments? _files;
    private readonly ILogger _logger;
    private readonly Lazy<IDocuments> _shared;

    public SiloGate(IServiceProvider services, IOptions<RaftGrainsOptions> options, ILogger<SiloGate> logger)
    {
        (_services, _options, _logger) = (services, options.Value, new GuardedLogger(logger));
        _files = services.GetService<WriteAheadLog>() is { } log ? new LogDocuments(log) : null;
        _shared = new Lazy<IDocuments>(FindShared);

        // Services are created without awaiting.
        DocumentVersion own = _files is null ? default : Task.Run(() => _files.ReadAsync(OwnName)).GetAwaiter().GetResult();
        Gate = new VersionGate(_options.Versions, Parse(own), this);

        // A founder runs before its silo is admitted. If the silo is refused, the old program must still read its files.
        services.GetService<WriteAheadLog>()?.WritesLabels = () => Gate.Active > 0;
    }

    public VersionGate Gate { get; }

    public TimeProvider Time => _services.GetClock();

    /// <inheritdoc cref="IdentityFacts.IsBoundToCluster"/>
    public bool IsBoundToCluster => _services.GetService<ClusterDocuments>() is { HasAllDisks: true };

    public Guid NewIdentity() => Guid.NewGuid();

    public async Task<(ClusterMark? Mark, long Revision)> ReadAsync(CancellationToken cancellationToken)
    {
        DocumentVersion found = await AskAsync(() => _shared.Value.ReadAsync(SharedName), cancellationToken);
        return (Parse(found), found.Version);
    }

    public async Task<bool> TryWriteAsync(ClusterMark mark, long revision, CancellationToken cancellationToken) =>
        await AskAsync(() => _shared.Value.WriteAsync(SharedName, revision, JsonSerializer.SerializeToUtf8Bytes(mark)), cancellationToken) is not null;

    public async Task StoreAsync(ClusterMark mark)
    {
        // A silo that is alone may become a member of any cluster.
        if (_files is not null)
        {
            ClusterMark own = IsBoundToCluster ? mark : mark with { Identity = Guid.Empty };
            await _files.WriteAsync(OwnName, (await _files.ReadAsync(OwnName)).Version, JsonSerializer.SerializeToUtf8Bytes(own));
        }

        // The gate stores a mark of the same cluster only if its version is higher.
        if (mark.Identity == Gate.Identity)
        {
            LogRisen(mark.Version);
        }
    }

    public Task<ClusterView> SurveyAsync(CancellationToken cancellationToken) => AskAsync(
        async () =>
        {
            // Orleans may not have told this silo yet of one that has just joined with the old program.
            MembershipTableData list = await _services.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellationToken);
            await _services.GetRequiredService<IClusterMembershipService>().Refresh(new MembershipVersion(list.Version.Version), cancellationToken);
            return await _services.GetRequiredService<ClusterSurvey>()();
        },
        cancellationToken);

    /// <summary>Uses the documents that all silos share.</summary>
    /// <exception cref="IOException">They are out of reach.</exception>
    public Task<T> AskSharedAsync<T>(Func<IDocuments, Task<T>> call, CancellationToken cancellationToken) => AskAsync(() => call(_shared.Value), cancellationToken);

    private static ClusterMark? Parse(DocumentVersion document) => document.Version == 0 ? null : JsonSerializer.Deserialize<ClusterMark>(document.Bytes.Span);

    private static async Task<T> AskAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call().WaitAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is not IOException && !cancellationToken.IsCancellationRequested)
        {
            // A grain storage throws what its database does.
            throw new IOException($"the version of the cluster is out of reach: {failure.Message}", failure);
        }
    }

    private IDocuments FindShared() => _services.GetService<FoundingGroup>()?.SiloDocuments
        ?? _services.GetService<ClusterDocuments>()?.Documents
        ?? (_options.StorageProvider == RaftGrainsOptions.MemoryProvider
            ? _services.GetRequiredService<MemoryDocuments>()
            : new StorageDocuments(_services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider), Time));

    [LoggerMessage(Level = LogLevel.Information, Message = "Version {Version} of the cluster is active; programs that do not support it cannot come back")]
    private partial void LogRisen(int version);
}
