using System.Text.Json;
using Microsoft.Extensions.Hosting;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Serialization;

[Tier(Tier.Gate)]
public sealed class EarlierJournalTests
{
    [Fact]
    public async Task An_earlier_console_reads_its_own_records_whole_and_no_kind_that_it_lacks()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        builder.Services.AddRaftCounter("sold");
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.Get<IRaftCounter>().AddAsync(1);
        IEventFeedGrain feed = host.Get<IGrainFactory>().GetEventFeed("sold");

        await host.Get<IGrainFactory>().GetControl("sold").Inject(new FaultOrder([new NetworkFault.Heal()]));
        await feed.Publish(new EventBatch([], """{ "Kind": 20, "Nodes": [], "Start": "99999.00:00:00", "Clock": { "Drift": 0.5 } }"""));

        JsonElement action = Assert.Single(JsonElement.Parse(await feed.ReadJournal()).GetProperty("Actions").EnumerateArray());
        Assert.Equal(0.5, action.GetProperty("Clock").GetProperty("Drift").GetDouble());
        await host.StopAsync();
    }
}
