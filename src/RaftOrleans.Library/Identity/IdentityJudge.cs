namespace RaftOrleans.Library;

/// <summary>Decides whether a starting silo, its files and its cluster belong together. It is asked again whenever the silo knows more.</summary>
/// <remarks>
/// <para>1. Files and shared data belong to one service.</para>
/// <para>2. Files belong to one cluster. Those of a lone silo may join any.</para>
/// <para>3. A silo founds a cluster only if its settings allow that.</para>
/// <para>4. One process at a time has a name, and one the files of a name. Files may get a new name, but not that of another silo.</para>
/// <para>5. One deployment at a time uses the shared data. Only a founding silo begins the next one.</para>
/// <para>6. A copy has all the IDs of its original, and its list names the original's silos. So a silo asks its former seats for its log. And if the shared
/// data has moved, the list counts only after one of its silos has written a keep-alive into it.</para>
/// <para>An open port never shows who runs, because another program may have it. A keep-alive does.</para>
/// </remarks>
internal static class IdentityJudge
{
    public const string FormerServiceKey = "Orleans:FormerServiceId";

    public const string NoFounding = "it would found a new, empty cluster, and Raft:AllowFounding is false. Mount the volumes with the data, and check Raft:Data."
        + " For a first start, a restore or a recovery, set Raft:AllowFounding=true";

    private const string CopyRemedy = "To move a silo, stop it first. To add one, give it a new name and an empty directory. To make a second cluster, such as"
        + " staging, restore a backup into empty directories";

    public static IdentityVerdict Judge(IdentityFacts facts, IdentityRules rules)
    {
        string? refusal = (rules.ChecksService ? RefuseService(facts) : null)
            ?? (rules.ChecksCluster ? RefuseCluster(facts) : null)
            ?? (rules.ChecksFounding && facts is { AllowsFounding: false, HasDisks: false } && facts.Shared?.Cluster == Guid.Empty ? NoFounding : null)
            ?? (rules.ChecksName ? RefuseName(facts) : null)
            ?? (rules.ChecksClusterId ? RefuseClusterId(facts) : null)
            ?? (rules.ChecksCopies ? RefuseCopy(facts) : null);
        return new IdentityVerdict(refusal, refusal is null ? FindWait(facts, rules) : null);
    }

    /// <summary>The listed silos whose signs matter. A usual start has none, and need not look at any.</summary>
    public static IEnumerable<ListedSilo> Suspects(IdentityFacts facts, IdentityRules rules) => facts.Listed.Where(silo =>
        (rules.ChecksName && IsTwin(facts, silo))
        || (rules.ChecksClusterId && silo.ClusterId != facts.Own.ClusterId)
        || (rules.ChecksCopies && MayBeCopy(facts)));

    private static string? RefuseService(IdentityFacts facts)
    {
        return Refuse(facts.Files.Service, DataOf(facts), "its own Raft:Data")
            ?? Refuse(facts.Shared?.Service, "the data of its cluster", "its own cluster, with other Raft:Members or another Raft:Cluster");

        string? Refuse(string? recorded, string data, string separate) => recorded is null || recorded == facts.Own.Service || recorded == facts.FormerService
            ? null
            : $"its ServiceId is {ServiceOf(facts.Own.Service)}, but {data} belongs to the service {ServiceOf(recorded)}. To use that data, set Orleans:ServiceId or"
                + $" ClusterOptions.ServiceId to '{recorded}'. Another service needs {separate}. To rename the service, start each silo once with {FormerServiceKey}={recorded}";
    }

    private static string? RefuseCluster(IdentityFacts facts) =>
        facts.Files.Cluster == Guid.Empty ? null
        : !facts.IsBoundToCluster
            ? $"{DataOf(facts)} belongs to the cluster {ClusterOf(facts.Files)}, but this silo has neither Raft:Members nor Raft:Cluster. Give it the settings of"
                + " that cluster. To continue alone with this data, run raft recover on the directory first"
        : facts.Shared is { } shared && shared.Cluster != facts.Files.Cluster
            ? $"its files belong to another cluster: {DataOf(facts)} is of {ClusterOf(facts.Files)}, and its settings lead to"
                + $" {(shared.Cluster == Guid.Empty ? $"'{facts.Own.ClusterId}', which is new or has lost its shared data" : ClusterOf(shared))}. Give it the settings of its"
                + " own cluster. If that is lost, run raft recover on the directory. To start without this data, move its files away"
        : null;

    private static string? RefuseName(IdentityFacts facts)
    {
        IdentityRecord own = facts.Own;
        if (facts.Listed.FirstOrDefault(silo => IsTwin(facts, silo) && silo.ClusterId == own.ClusterId && Runs(silo)) is { } twin)
        {
            return $"{(twin.Name == own.Silo ? "its name" : DataOf(facts))} belongs to the silo '{twin.Name}', which runs at {twin.Address}; this is {SiloOf(own)}. {CopyRemedy}";
        }

        return facts.NameOfLog is { } former && former != own.Silo && facts.LogOfName != Guid.Empty && facts.LogOfName != own.Log
            ? $"{DataOf(facts)} belongs to the silo '{former}' (log {own.Log:N}), but this is '{own.Silo}', whose data is the log {facts.LogOfName:N}. Give it its own"
                + $" directory or an empty one, or set Raft:Name to '{former}' or to a new name"
            : null;
    }

    private static string? RefuseClusterId(IdentityFacts facts) => facts.Listed.FirstOrDefault(silo => silo.ClusterId != facts.Own.ClusterId && Runs(silo)) is { } other
        ? $"its ClusterId is '{facts.Own.ClusterId}', but its founding silos serve the cluster '{other.ClusterId}', whose silo '{other.Name}' runs at {other.Address}."
            + $" Another cluster needs its own Raft:Members. To join this one, set Orleans:ClusterId to '{other.ClusterId}'. To change the ID, stop all silos first"
        : null;

    private static string? RefuseCopy(IdentityFacts facts)
    {
        if (facts.OriginalAt is { } original)
        {
            return $"{DataOf(facts)} is a copy of that of '{facts.Files.Silo}': the founding silo at {original} runs with the same log {facts.Own.Log:N}; this is"
                + $" {SiloOf(facts.Own)}. {CopyRemedy}";
        }

        // One port may have gone to another program. Its silo is declared dead, so that this cluster never connects to it.
        ListedSilo[] elsewhere = [.. facts.Listed.Where(static silo => silo.Signs is { IsOpen: true, HasEnded: true })];
        return MayBeCopy(facts) && elsewhere.Length > Math.Max(1, facts.Listed.Count(static silo => silo.IsActive) / 2)
            ? $"its cluster at {string.Join(", ", facts.Own.Places)} is a copy: the silos {string.Join(", ", elsewhere.Select(static silo => $"'{silo.Name}' at {silo.Address}"))}"
                + $" of its list still run, but do not use that list; this is {SiloOf(facts.Own)}. {CopyRemedy}"
            : null;
    }

    private static string? FindWait(IdentityFacts facts, IdentityRules rules) =>
        Suspects(facts, rules).FirstOrDefault(static silo => !silo.Signs.HasEnded && (silo.IsActive || silo.Signs.IsOpen)) is { } suspect
            ? $"until it knows whether the silo '{suspect.Name}' at {suspect.Address} still runs in the cluster '{suspect.ClusterId}'"
        : rules.ChecksClusterId && facts is { LacksSeat: true, Shared.ClusterId: { } deployed } && deployed != facts.Own.ClusterId
            ? $"until a founding silo starts with its ClusterId '{facts.Own.ClusterId}'; they have last run with '{deployed}'"
        : null;

    private static bool Runs(ListedSilo silo) => silo is { IsActive: true, Signs: { HasWritten: true, HasEnded: false } };

    /// <summary>The name of a silo without files stands for no data.</summary>
    private static bool IsTwin(IdentityFacts facts, ListedSilo silo) => facts.Own.Log != Guid.Empty && (silo.Name == facts.Own.Silo || silo.Name == facts.NameOfLog);

    /// <summary>A majority of the recorded places serves only one cluster. Data of earlier programs has no places, so it may be a copy too.</summary>
    private static bool MayBeCopy(IdentityFacts facts) => facts is { IsBoundToCluster: true, Shared.Places: var recorded }
        && recorded.Intersect(facts.Own.Places, StringComparer.Ordinal).Count() <= recorded.Count / 2
        && !facts.Listed.Any(static silo => silo.Signs.HasWritten);

    private static string DataOf(IdentityFacts facts) => $"the data in {facts.Directory}";

    private static string SiloOf(IdentityRecord record) => $"'{record.Silo}' at {record.Address}";

    /// <summary>The names of backups have the same eight digits.</summary>
    private static string ClusterOf(IdentityRecord record) => $"{(record.ClusterId is null ? "" : $"'{record.ClusterId}' ")}(ID {record.Cluster.ToString("N")[..8]})";

    /// <summary>Says where an ID comes from that the user may never have written.</summary>
    private static string ServiceOf(string? id) => $"'{id}'" + id switch
    {
        "default" => " (Orleans' default)",
        "dev" => " (the default of UseLocalhostClustering)",
        "RaftOrleans" => " (the default of raft-silo)",
        { Length: >= 20 } when id.All(char.IsAsciiLetterOrDigit) && id.Any(char.IsAsciiDigit) => " (probably generated, as by Aspire without WithServiceId or by a test cluster)",
        _ => "",
    };
}
