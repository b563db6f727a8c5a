namespace RaftOrleans.Grains;

/// <summary>The <see cref="IBackupSilo"/> of one backup or restore. Its key is the address of the silo, a slash, and the number of the job.</summary>
[Alias("RaftOrleans.IBackupGrain")]
internal interface IBackupGrain : IGrainWithStringKey
{
    /// <summary>The load or the write of a whole state has no useful limit. Its caller asks <see cref="IsWorking"/> meanwhile.</summary>
    const string StateTimeout = "1.00:00:00";

    [Alias("Cut")]
    Task<CutResult> Cut(CutRequest request);

    [Alias("Prepare")]
    Task<string[]> Prepare(int attempt, string[] groups);

    [Alias("Hold")]
    Task Hold(int attempt, TimeSpan time);

    [Alias("Release")]
    Task<CutGroup[]> Release(int attempt);

    [Alias("Read")]
    Task<ReadOnlyMemory<byte>> Read(string group, long offset);

    [Alias("IsEmpty")]
    Task<bool> IsEmpty(string group, string machine);

    [Alias("Keep")]
    Task Keep();

    /// <summary>Like <see cref="Keep"/>, and says whether a long call runs.</summary>
    [Alias("IsWorking")]
    Task<bool> IsWorking();

    [Alias("Build")]
    Task Build(StateOrder order);

    [Alias("Upload")]
    Task Upload(int build, [Immutable] ReadOnlyMemory<byte> piece);

    [ResponseTimeout(StateTimeout)]
    [Alias("Add")]
    Task Add(int build);

    [ResponseTimeout(StateTimeout)]
    [Alias("Seed")]
    Task Seed(int build, RestoreMark mark);

    [ResponseTimeout(StateTimeout)]
    [Alias("Weigh")]
    Task<StateWeight> Weigh(int build);

    [Alias("Measure")]
    Task<SiloRoom> Measure(string[] groups);

    [ResponseTimeout(StateTimeout)]
    [Alias("OpenEarlier")]
    Task<EarlierCopy?> OpenEarlier(int search, string group, NodeId member);

    [Alias("Forget")]
    Task Forget(string[] groups, string[]? grainTypes);

    [Alias("End")]
    Task End();
}
