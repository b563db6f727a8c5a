using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Testing;
using static RaftOrleans.Grains.Tests.Providers.RandomFaultTests;

namespace RaftOrleans.Grains.Tests.EndToEnd.Majority;

/// <summary>An application with grain storage and a typed group, and the calls to them that need no grain of its own.</summary>
internal static class DirectCalls
{
    public const string Typed = "tally";

    private const string State = "state";

    public static void AddTo(ISiloBuilder silo) => silo.AddRaftGrainStorageAsDefault().Services.AddRaftGroup<Tallies>(Typed);

    /// <summary>The groups of the storage in their order, and then the typed one.</summary>
    public static string[] GroupsOf(RaftTestSilo silo) => [.. silo.Services.GetRequiredService<StorageLayout>().Groups, Typed];

    /// <summary>Writes through a silo to one group, and reads that back. Each call has its default timeout, and none is repeated.</summary>
    public static async Task WriteAndReadAsync(RaftTestSilo silo, string group)
    {
        int value = Random.Shared.Next();
        if (group == Typed)
        {
            IRaftGroup<Tallies> tally = silo.Services.GetRequiredService<IRaftGroup<Tallies>>();
            await tally.SendAsync(new Count(value));
            Assert.Contains(value, await tally.AskAsync(new WhatIsCounted()));
            return;
        }

        string[] groups = silo.Services.GetRequiredService<StorageLayout>().Groups;
        GrainId grain = Enumerable.Range(0, int.MaxValue).Select(key => GrainId.Create("direct", $"{value}-{key}"))
            .First(one => groups[StorageSpread.PlaceOf(StorageGroups.NameOf(State, one), groups.Length)] == group);
        IGrainStorage storage = silo.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainState<int> read = new();
        await storage.WriteStateAsync(State, grain, new GrainState<int>(value));
        await storage.ReadStateAsync(State, grain, read);
        Assert.Equal(value, read.State);
    }

    public static Task WriteAndReadAllAsync(IEnumerable<RaftTestSilo> silos) =>
        Task.WhenAll(silos.SelectMany(GroupsOf, WriteAndReadAsync));
}
