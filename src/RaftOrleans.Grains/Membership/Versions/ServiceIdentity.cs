using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Keeps a silo away from the data of another <see cref="ClusterOptions.ServiceId"/>. Each check gives its refusal with the remedy, or null.</summary>
/// <remarks>The ID has documents of its own, because earlier programs would drop it from the <see cref="ClusterMark"/>.</remarks>
internal sealed class ServiceIdentity(SiloGate gate, IOptions<ClusterOptions> cluster, IServiceProvider services)
{
    public const string FormerKey = "Orleans:FormerServiceId";

    // Without slashes, like the names of SiloGate.
    public const string SharedName = "cluster-service";
    public const string OwnName = "service";

    private const int MaxQuestions = 5;

    /// <summary>A closed port answers sooner. The first handshake of a busy process can take longer than a question for the status waits.</summary>
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromMilliseconds(900);

    private readonly string _id = cluster.Value.ServiceId;
    private readonly string? _former = services.GetService<IConfiguration>()?[FormerKey];
    private readonly WriteAheadLog? _log = services.GetService<WriteAheadLog>();

    private FoundingGroup? Founders => services.GetService<FoundingGroup>();

    /// <summary>Memory keeps nothing for another service to find, and a grain storage separates services itself.</summary>
    private bool IsNeeded => _log is not null || Founders is not null;

    public async Task<string?> CheckFilesAsync() => Refuse(await ReadOwnAsync(), $"the data in {_log?.Path}", "its own Raft:Data");

    /// <summary>Asks running founders before a silo that is new to them claims a seat or hands its groups over.</summary>
    /// <remarks>Without a majority they need this silo to answer, so <see cref="CheckClusterAsync"/> has to decide later.</remarks>
    public async Task<string?> CheckFoundersAsync(CancellationToken cancellation)
    {
        try
        {
            return Founders is { } founders && (gate.Gate.Identity == Guid.Empty || IdIn(await ReadOwnAsync()) is null)
                && await CanAnswerAsync(founders, cancellation)
                ? RefuseShared(await founders.Documents.ReadAsync(SharedName, cancellation))
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <exception cref="IOException">The shared data is out of reach.</exception>
    public async Task<string?> CheckClusterAsync(CancellationToken cancellation) =>
        IsNeeded ? RefuseShared(await gate.AskSharedAsync(static shared => shared.ReadAsync(SharedName), cancellation)) : null;

    /// <summary>Records the ID, unless another silo has recorded another one since the check. The files follow the cluster, so a refused silo stays free.</summary>
    /// <inheritdoc cref="CheckClusterAsync" path="/exception"/>
    public async Task<string?> RecordAsync(CancellationToken cancellation)
    {
        string? refusal = IsNeeded ? await gate.AskSharedAsync(RecordSharedAsync, cancellation) : null;
        if (refusal is null && _log is not null && await ReadOwnAsync() is var own && IdIn(own) != _id)
        {
            await new LogDocuments(_log).WriteAsync(OwnName, own.Version, Encoding.UTF8.GetBytes(_id));
        }

        return refusal;
    }

    private static string? IdIn(DocumentVersion document) => document.Version == 0 ? null : Encoding.UTF8.GetString(document.Bytes.Span);

    /// <summary>Where an ID comes from that the user may never have written.</summary>
    private static string OriginOf(string id) => id switch
    {
        ClusterOptions.DefaultServiceId => " (Orleans' default)",
        "dev" => " (the default of UseLocalhostClustering)",
        "RaftOrleans" => " (the default of raft-silo)",
        { Length: >= 20 } when id.All(char.IsAsciiLetterOrDigit) && id.Any(char.IsAsciiDigit) => " (probably generated, as by Aspire without WithServiceId or by a test cluster)",
        _ => "",
    };

    private async Task<bool> CanAnswerAsync(FoundingGroup founders, CancellationToken cancellation)
    {
        for (int question = 1; ; question++)
        {
            long start = gate.Time.GetTimestamp();
            GroupStatus status = await founders.Group.GetStatusAsync(cancellation);
            bool canAnswer = !status.Leader.IsNone || status.Nodes.Count(static node => node.Health == NodeHealth.Running) > status.Nodes.Count / 2;
            if (canAnswer || question == MaxQuestions || gate.Time.GetElapsedTime(start) < SlowAnswer)
            {
                return canAnswer;
            }
        }
    }

    private async Task<string?> RecordSharedAsync(IDocuments shared)
    {
        DocumentVersion found;
        do
        {
            found = await shared.ReadAsync(SharedName);
        }
        while (RefuseShared(found) is null && IdIn(found) != _id && await shared.WriteAsync(SharedName, found.Version, Encoding.UTF8.GetBytes(_id)) is null);

        return RefuseShared(found);
    }

    private async Task<DocumentVersion> ReadOwnAsync() => _log is null ? default : await new LogDocuments(_log).ReadAsync(OwnName);

    private string? RefuseShared(DocumentVersion found) => Refuse(found, "the data of its cluster", "its own cluster");

    private string? Refuse(DocumentVersion found, string data, string separate) => IdIn(found) is not { } recorded || recorded == _id || recorded == _former
        ? null
        : $"its ServiceId is '{_id}'{OriginOf(_id)}, but {data} belongs to the service '{recorded}'{OriginOf(recorded)}. To use that data, set Orleans:ServiceId or"
            + $" ClusterOptions.ServiceId to '{recorded}'. Another service needs {separate}. To rename the service, start each silo once with {FormerKey}={recorded}";
}
