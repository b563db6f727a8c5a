using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Real silos, the commands of their operator, and what their data must be. Odd seeds keep grain states in RocksDB.</summary>
/// <remarks>A snapshot replaces all entries, as it does in an idle storage, or in any group after a thousand more writes.</remarks>
internal sealed class ClusterWithPast : IAsyncDisposable
{
    private const string Shop = "shop";

    private static readonly GroupSpecification ShopSpecification = new() { Name = Shop, Options = new() { SnapshotTrailing = 0 } };

    private readonly TemporaryDirectory _root = new();
    private readonly Action<string> _note;
    private int _counter;

    public ClusterWithPast(int silos, int seed, Action<string> note)
    {
        (Random, _note, Shared) = (new Random(seed), note, silos == 1 ? _root.At("shared") : null);
        (string, string)[] alone = Shared is null ? [] : [("Raft:Cluster", Shared), ("Raft:Silos", "1")];
        string engine = seed % 2 == 1 ? "RocksDb" : "Memory";
        Silos = new BackedUpCluster(silos, [("Raft:Engine", engine), ("Raft:SnapshotTrailing", "0"), .. alone])
        {
            Application = static host => host.Services.AddSingleton<OrleansLab>(),
        };
        Directories = [.. Enumerable.Range(0, silos).Select(Silos.DataOf)];
    }

    public Random Random { get; }

    public BackedUpCluster Silos { get; }

    public string[] Directories { get; }

    public string? Shared { get; }

    /// <summary>Copies of the first directory from earlier times.</summary>
    public List<string> Copies { get; } = [];

    /// <summary>The latest copies of all directories.</summary>
    public string[] LastCopies { get; private set; } = [];

    /// <summary>All orders of the shop's history, so that any mix of histories differs; and the value of the other groups.</summary>
    public (string Orders, long Value) Expected { get; set; } = ("", 0);

    private (string Path, (string, long) Data) Backup { get; set; }

    private OrleansLab Lab => Silos.Any.Get<OrleansLab>();

    private KeyValueClient Orders => new(Lab, Lab.Group(Shop));

    public async Task LiveAsync()
    {
        await Silos.StartAsync();
        await Lab.CreateGroupAsync(ShopSpecification);
        await WriteAsync();
        await SaveAsync();
        foreach (Func<Task> step in Random.GetItems<Func<Task>>([SaveAsync, RestoreAsync, RecreateAsync, CopyAsync, SnapshotAsync], 4))
        {
            _note(step.Method.Name);
            await step();
            await WriteAsync();
        }
    }

    public async Task WriteAsync()
    {
        int order = ++_counter;
        await Silos.WriteAsync(order);
        Assert.Equal(Expected.Orders, await ReadOrdersAsync());
        await Silos.UntilAsync(() => TryAppendAsync(order), $"order {order} is committed");
        Expected = ($"{Expected.Orders},{order}".TrimStart(','), order);
        Assert.Equal(Expected.Orders, await ReadOrdersAsync());
    }

    public async Task CheckAsync()
    {
        Assert.Equal(Expected.Orders, await ReadOrdersAsync());
        Assert.Equal((Expected.Value, $"{Expected.Value}"), await Silos.ValuesAsync());
    }

    public async Task RestoreAsync()
    {
        await Silos.Backups.RestoreAsync(Backup.Path, new RestoreOptions { Replace = true });
        Expected = Backup.Data;
        await CheckAsync();
    }

    public async Task RecreateAsync()
    {
        await Lab.DeleteGroupAsync(Shop);
        await Lab.CreateGroupAsync(ShopSpecification);
        Expected = Expected with { Orders = "" };
    }

    public async Task CopyAsync()
    {
        await UntilAllIsStoredAsync();
        await Silos.StopAsync();
        LastCopies = CopyStopped();
        Copies.Add(LastCopies[0]);
        await Silos.StartAsync();
    }

    public string[] CopyStopped() => Array.ConvertAll(Directories, directory =>
    {
        string copy = NewPath();
        WrittenDirectory.Copy(directory, copy);
        return copy;
    });

    public Task SnapshotAsync() => SnapshotAsync(shopNodes: 3);

    /// <summary>Some nodes of the shop and all nodes of the other groups save their state.</summary>
    public async Task SnapshotAsync(int shopNodes)
    {
        await UntilAllIsStoredAsync();
        foreach (var group in Nodes().Where(static one => BackupSites.IsSaved(one.Node.Group)).GroupBy(static one => one.Node.Group))
        {
            long committed = group.Max(static one => one.Node.Core?.CommitIndex ?? 0);
            foreach ((NodeServer node, WriteAheadLog log) in group.Take(group.Key == Shop ? shopNodes : int.MaxValue))
            {
                await Silos.UntilAsync(() => node.Core?.LastApplied >= committed, $"{node.Key} has caught up");
                await node.Grain.TakeSnapshot();
                await Silos.UntilAsync(
                    () => log.AskAsync(files => files.Find(node.Key)!.Head.Snapshot is { } file
                        && SnapshotFile.Open(log.Files, file).Last.Index >= committed),
                    $"{node.Key} has saved its snapshot");
            }
        }
    }

    /// <summary>Deletes the stores that restores have replaced, as the silo does later. A damaged log with one is kept.</summary>
    public async Task SweepStoresAsync(int silo)
    {
        for (int sweep = 0; sweep <= StateStores.IdleSweeps; sweep++)
        {
            await Silos[silo].Get<WriteAheadLog>().SweepStoresAsync();
        }
    }

    public Task UntilAllIsStoredAsync() => Silos.UntilAsync(
        () => Nodes().Where(static one => BackupSites.IsSaved(one.Node.Group))
            .GroupBy(static one => one.Node.Group, static one => one.Node.Core?.DurableIndex)
            .All(static ends => ends.Distinct().Count() == 1),
        "all nodes have the entries of their groups");

    /// <summary>Founds a new cluster as the manual says, and checks its data.</summary>
    public async Task ApplyAsync(RaftRecovery recovery, int survivor = 0)
    {
        _note(string.Join('\n', [.. recovery.Damages, .. recovery.Losses, .. recovery.Unused]));
        await recovery.ApplyAsync();
        Directories.Where((_, silo) => silo != survivor).Append(Shared).OfType<string>().ToList()
            .ForEach(directory => Directory.Move(directory, NewPath()));
        await Silos.StartAsync();
        await CheckAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Silos.DisposeAsync();
        _root.Dispose();
    }

    private (NodeServer Node, WriteAheadLog Log)[] Nodes() =>
    [
        .. from silo in Silos.Running
           from node in Silos[silo].Get<SiloNodes>().All
           select (node, Silos[silo].Get<WriteAheadLog>()),
    ];

    private async Task SaveAsync()
    {
        Backup = (NewPath(), Expected);
        await Silos.Backups.SaveAsync(Backup.Path);
    }

    /// <summary>A change of leaders leaves the outcome unknown, and a read on the new leader then tells it.</summary>
    private async Task<bool> TryAppendAsync(int order)
    {
        KeyValueAnswer answer = await Orders.AppendAsync("orders", $"{order}", new() { Within = TimeSpan.FromMinutes(1) });
        _note($"order {order}: {answer.Describe()}");
        return answer.Answer.Outcome != Consensus.ProposalOutcome.Unknown || await ReadOrdersAsync() != Expected.Orders;
    }

    private async Task<string> ReadOrdersAsync() =>
        $"{(await Orders.GetAsync("orders", within: TimeSpan.FromMinutes(1))).Value}".Trim('[', ']');

    private string NewPath() => _root.At($"path-{++_counter}");
}
