using System.Text.Json.Serialization;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Typed;

/// <summary>A version that renames everything, and keeps the stored names as the manual says.</summary>
[Tier(Tier.Gate)]
public sealed class RenameTests
{
    [Fact]
    public async Task Renamed_classes_members_and_values_are_read_from_the_snapshot_and_the_log()
    {
        using TemporaryDirectory directory = new();
        using (IHost first = await StartAsync<Till>(directory))
        {
            IRaftGroup<Till> till = first.Get<IRaftGroup<Till>>();
            await till.SendAsync(new Take(new Cash(Coin.Gold)));
            IRaftGroup raw = first.Get<IRaftGroups>().Group(till.Name);
            foreach (NodeStatus node in (await raw.GetStatusAsync()).Nodes)
            {
                await raw.TakeSnapshotAsync(node.Id);
            }

            await till.SendAsync(new Take(new Cash(Coin.Silver)));
            await Repeated.UntilAsync(() => raw.GetStatusAsync(), static status => status.Nodes.Any(static node => node.SnapshotIndex > 0));
            await first.StopAsync();
        }

        using IHost second = await StartAsync<Register>(directory);

        Assert.Equal("Yellow,Silver,Yellow", await second.Get<IRaftGroup<Register>>().SendAsync(new Accept(new Coins(Metal.Yellow))));
        await second.StopAsync();
    }

    private static async Task<IHost> StartAsync<TState>(TemporaryDirectory directory)
        where TState : class, new()
    {
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:Name", "alone"), ("Raft:Data", directory.Path));
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<TState>("till");
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    internal enum Coin { Gold, Silver }

    internal abstract record Means;

    internal sealed record Cash(Coin Coin) : Means;

    internal sealed record Take(Means Means) : ICommand<int>;

    internal sealed class Till : IApply<Take, int>
    {
        private readonly List<Means> _taken = [];

        public int Apply(Take command, long index)
        {
            _taken.Add(command.Means);
            return _taken.Count;
        }
    }

    internal enum Metal { Silver, [JsonStringEnumMemberName("Gold")] Yellow }

    [JsonDerivedType(typeof(Coins), "Cash")]
    internal abstract record Tender;

    internal sealed record Coins([property: JsonPropertyName("coin")] Metal Metal) : Tender;

    [Alias("Take")]
    internal sealed record Accept([property: JsonPropertyName("means")] Tender Tender) : ICommand<string>;

    [Alias("Till")]
    internal sealed class Register : IApply<Accept, string>
    {
        [JsonPropertyName("taken")]
        private readonly List<Tender> _accepted = [];

        public string Apply(Accept command, long index)
        {
            _accepted.Add(command.Tender);
            return string.Join(',', _accepted.Cast<Coins>().Select(static coins => coins.Metal));
        }
    }
}
