using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Gathers the facts for <see cref="IdentityJudge"/>, and records an admitted silo. Each step gives its refusal with the remedy, or null.</summary>
/// <remarks>A step that throws an <see cref="IOException"/> has not reached the shared data, and can be repeated.</remarks>
internal sealed class IdentityCheck(SiloGate gate, IOptions<RaftGrainsOptions> options, IServiceProvider services, ILogger<IdentityCheck> logger)
{
    // Without slashes, like the names of SiloGate.
    public const string SharedName = "cluster-identity";
    public const string OwnName = "identity";

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    private readonly WriteAheadLog? _log = services.GetService<WriteAheadLog>();
    private readonly Guid _clusterOfFiles = gate.Gate.Identity;
    private readonly StartProgress _progress = new(new GuardedLogger(logger), gate.Time);

    /// <summary>The places of the shared data, once the silo has passed <see cref="CheckAsync"/>.</summary>
    private IReadOnlyList<string>? _places;

    private FoundingGroup? Founders => services.GetService<FoundingGroup>();

    /// <summary>Memory keeps nothing for another silo to find, and a grain storage separates services itself.</summary>
    private bool IsNeeded => _log is not null || Founders is not null || !options.Value.AllowFounding;

    /// <summary>Runs before the silo's founder votes, claims a seat, announces an address or hands its groups over.</summary>
    /// <remarks>Without a majority the founders need this silo to answer, so <see cref="CheckAsync"/> has to decide later.</remarks>
    public async Task<string?> CheckBeforeFoundersAsync(CancellationToken cancellation)
    {
        IdentityFacts facts = await ReadLocalAsync();
        if (RefusalOf(facts) is not null || Founders is not { } founders || (facts.IsRestart && !founders.IsForwarded))
        {
            return RefusalOf(facts);
        }

        founders.FindRefusal = async token => await AskClusterAsync(token) ?? (_log is null || _clusterOfFiles != Guid.Empty
            ? null
            : await gate.AskSharedAsync(shared => FormerGroups.FindRefusalAsync(new LogDocuments(_log), shared), token));
        try
        {
            return RefusalOf(facts with { OriginalAt = await founders.FindOwnLogAsync(facts.Files.Places, cancellation) })
                ?? (await founders.AnswersWithoutThisSiloAsync(cancellation) ? await AskClusterAsync(cancellation) : null);
        }
        catch (IOException)
        {
            return null;
        }

        async Task<string?> AskClusterAsync(CancellationToken token) => await DecideAsync(await FindPlacesAsync(token), null, token);

        static string? RefusalOf(IdentityFacts facts) => IdentityJudge.Judge(facts, IdentityRules.Correct).Refusal;
    }

    /// <summary>Runs before the silo writes any shared data, and writes none itself.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellation)
    {
        if (!IsNeeded || _places is not null)
        {
            return null;
        }

        IReadOnlyList<string> places = await FindPlacesAsync(cancellation);
        string? refusal = await DecideAsync(places, null, cancellation);
        _places = refusal is null ? places : null;
        return refusal;
    }

    /// <summary>Runs when the list has only living silos, and before this one enters it. Later silos then need no proof that the list is no copy.</summary>
    public Task<string?> ClaimAsync(CancellationToken cancellation) =>
        DecideAsync(_places!, static facts => facts.Own with { Service = facts.Shared!.Service }, cancellation);

    /// <summary>Runs when the silo is active. The files follow the cluster, so a refused silo stays free.</summary>
    public async Task<string?> RecordAsync(CancellationToken cancellation)
    {
        string? refusal = IsNeeded ? await DecideAsync(_places!, static facts => facts.Own, cancellation) : null;
        if (refusal is null && _log is not null)
        {
            IdentityRecord own = (await ReadLocalAsync()).Own with { Places = _places! };
            await gate.AskSharedAsync(shared => KeepAsync(shared, NameOf(own.Silo!), new IdentityRecord { Silo = own.Silo, Log = own.Log }), cancellation);
            await KeepAsync(new LogDocuments(_log), OwnName, own);
            await LogRuns.RecordAsync(_log);
        }

        return refusal;
    }

    /// <summary>The log with which a silo of this name was last admitted; empty if none was.</summary>
    public static async Task<Guid> FindLogAsync(IDocuments shared, string silo) => Parse(await shared.ReadAsync(NameOf(silo))).Log;

    /// <summary>The document with the log of a silo. Names of silos can be too long for a document.</summary>
    private static string NameOf(string silo) => $"silo-{NameHash.Of(silo):x16}";

    private static IdentityRecord Parse(DocumentVersion document) => document.Version == 0 ? new() : JsonSerializer.Deserialize<IdentityRecord>(document.Bytes.Span)!;

    private static async Task<bool> KeepAsync(IDocuments documents, string name, IdentityRecord record)
    {
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(record);
        DocumentVersion found = await documents.ReadAsync(name);
        return found.Bytes.Span.SequenceEqual(bytes) || await documents.WriteAsync(name, found.Version, bytes) is not null;
    }

    /// <param name="claim">The next shared record. It is written even if it is the same, which defeats a silo that has judged without seeing this one.</param>
    private async Task<string?> DecideAsync(IReadOnlyList<string> places, Func<IdentityFacts, IdentityRecord>? claim, CancellationToken cancellation)
    {
        IdentityFacts local = await ReadLocalAsync();
        local = local with { Own = local.Own with { Places = places } };
        while (true)
        {
            (IdentityFacts facts, long version) = await gate.AskSharedAsync(shared => ReadSharedAsync(shared, local, cancellation), cancellation);
            IdentityVerdict verdict = IdentityJudge.Judge(facts, IdentityRules.Correct);
            if (verdict.Wait is { } wait)
            {
                _progress.Waits(wait);
                await Task.Delay(LookAgainAfter, gate.Time, cancellation);
            }
            else if (verdict.Refusal is not null || claim is null
                || await gate.AskSharedAsync(shared => shared.WriteAsync(SharedName, version, JsonSerializer.SerializeToUtf8Bytes(claim(facts))), cancellation) is not null)
            {
                return verdict.Refusal;
            }
        }
    }

    private async Task<IReadOnlyList<string>> FindPlacesAsync(CancellationToken cancellation) => Founders is { } founders
        ? await founders.FindPlacesAsync(cancellation)
        : services.GetService<SharedDocuments>() is { } directory ? [directory.Path] : [];

    private async Task<IdentityFacts> ReadLocalAsync()
    {
        (ILocalSiloDetails silo, string service) = (services.GetRequiredService<ILocalSiloDetails>(), services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId);
        IdentityRecord own = new() { Service = service, ClusterId = silo.ClusterId, Silo = silo.Name, Address = $"{silo.SiloAddress.Endpoint}", Log = _log?.Id ?? Guid.Empty };
        IdentityRecord files = Parse(_log is null ? default : await new LogDocuments(_log).ReadAsync(OwnName));
        return new IdentityFacts(own, files with { Cluster = _clusterOfFiles })
        {
            Directory = _log?.Path,
            HasDisks = _log is not null && await _log.AskAsync(static live => live.Streams.Any(static stream => LogDocuments.NameOf(stream) is null)),
            IsBoundToCluster = gate.IsBoundToCluster,
            FormerService = services.GetService<IConfiguration>()?[IdentityJudge.FormerServiceKey],
            AllowsFounding = options.Value.AllowFounding,
            LacksSeat = Founders is { Node: null },
        };
    }

    /// <summary>Reads the record before the lists. A silo writes it after it has cleaned its list, and again after it has entered itself.</summary>
    private async Task<(IdentityFacts Facts, long Version)> ReadSharedAsync(IDocuments shared, IdentityFacts local, CancellationToken cancellation)
    {
        DocumentVersion found = await shared.ReadAsync(SharedName);
        IdentityRecord record = Parse(found) with { Cluster = (await gate.ReadAsync(cancellation)).Mark?.Identity ?? Guid.Empty };
        DocumentVersion name = await shared.ReadAsync(FileDisks.NameOf(local.Own.Log));
        Guid log = await FindLogAsync(shared, local.Own.Silo!);
        (string ClusterId, MembershipEntry Entry)[] listed = await ReadListsAsync(local.Own.ClusterId!, record, cancellation);
        IdentityFacts facts = local with
        {
            // Silos may resolve the names of seats differently, and one proof is enough.
            Shared = record with { Places = _places ?? record.Places },
            NameOfLog = name.Version == 0 ? null : Encoding.UTF8.GetString(name.Bytes.Span),
            LogOfName = log,
            Listed = [.. listed.Select(static one => new ListedSilo(one.Entry.SiloName, $"{one.Entry.SiloAddress.Endpoint}", one.ClusterId, one.Entry.Status == SiloStatus.Active))],
        };
        if (IdentityJudge.Suspects(facts, IdentityRules.Correct).Any())
        {
            SiloSigns[] signs = await services.GetRequiredService<SiloWatch>().LookAsync([.. listed.Select(static one => one.Entry)], cancellation);
            facts = facts with { Listed = [.. facts.Listed.Zip(signs, static (silo, seen) => silo with { Signs = seen })] };
        }

        return (facts, found.Version);
    }

    /// <summary>Only founding silos keep the lists of several deployments beside the same data. Earlier programs have not recorded which one is in use.</summary>
    private async Task<(string ClusterId, MembershipEntry Entry)[]> ReadListsAsync(string own, IdentityRecord record, CancellationToken cancellation)
    {
        List<(string ClusterId, MembershipTableData List)> lists = [(own, await services.GetRequiredService<IMembershipTable>().ReadAllAsync(cancellation))];
        if (Founders is { } founders && record.Cluster != Guid.Empty)
        {
            List<string> used = record.ClusterId is { } recorded ? [recorded] : await DocumentMembershipTable.FindClusterIdsAsync(founders.Documents, cancellation);
            foreach (string other in used.Where(id => id != own))
            {
                lists.Add((other, await new DocumentMembershipTable(founders.SiloDocuments, Options.Create(new ClusterOptions { ClusterId = other })).ReadAll()));
            }
        }

        SiloAddress self = services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        return
        [
            .. from one in lists
               from member in one.List.Members
               where member.Item1.Status != SiloStatus.Dead && !member.Item1.SiloAddress.Equals(self)
               select (one.ClusterId, member.Item1),
        ];
    }
}
