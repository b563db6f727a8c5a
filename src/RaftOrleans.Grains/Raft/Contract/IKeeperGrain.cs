using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>Keeps the <see cref="Roster"/>, and has nodes replaced and moved. There is one, with the key <see cref="Key"/>.</summary>
[Alias("RaftOrleans.IKeeperGrain")]
internal interface IKeeperGrain : IGrainWithStringKey
{
    const string Key = "keeper";

    /// <summary>Activates it. It surveys the cluster at once if a silo has come or gone.</summary>
    [OneWay]
    [AlwaysInterleave]
    [Alias("Wake")]
    Task Wake();

    [AlwaysInterleave]
    [Alias("GetReport")]
    Task<KeeperReport> GetReport();

    [Alias("Mark")]
    Task Mark(string silo, SiloMark mark);

    [Alias("SetMaintenance")]
    Task SetMaintenance(bool isOn);
}

/// <summary>Surveys the cluster for an Orleans client. It runs on the silo that gets the call, so it does not depend on another one.</summary>
[Alias("RaftOrleans.ISurveyGrain")]
internal interface ISurveyGrain : IGrainWithIntegerKey
{
    [AlwaysInterleave]
    [Alias("GetReport")]
    Task<ClusterReport> GetReport();

    [AlwaysInterleave]
    [Alias("FinishUpgrade")]
    Task<int> FinishUpgrade();

    [AlwaysInterleave]
    [Alias("DescribeForBackup")]
    Task<BackupSite> DescribeForBackup();

    /// <summary>The limits of all silos that answer.</summary>
    [AlwaysInterleave]
    [Alias("GetLimits")]
    Task<StateLimit[]> GetLimits();

    /// <summary>
    /// The mark that a grain storage gives its states. Silos before <see cref="ClusterVersions.WholeStates"/> do not know this call.
    /// </summary>
    [AlwaysInterleave]
    [Alias("GetMark")]
    Task<string> GetMark(string storage);
}
