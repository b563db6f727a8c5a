using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Founders;

/// <summary>Seats that move between real founders.</summary>
[Tier(Tier.Gate)]
public sealed class SeatTests
{
    [Fact]
    public async Task A_running_founder_hands_its_seat_to_another_silo()
    {
        await using TestFounders silos = new(4) { Count = 3 };
        await silos.StartAsync(1, 2, 3, 4);
        Assert.Equal((false, true), (silos[1].CanTakeSeat, silos[4].CanTakeSeat));

        await RepeatAsync(late => silos[4].TakeSeatAsync(NodeId.Of(1), late));

        await silos.UntilMembersAreAsync("n1.1 n2 n3");
        await UntilAsync(() => silos[1].Node is null);
        Assert.Equal((true, false), (silos[1].CanTakeSeat, silos[4].CanTakeSeat));
    }

    [Fact]
    public async Task A_single_founder_keeps_its_seat_and_the_refusal_names_the_remedy()
    {
        await using TestFounders silos = new(2) { Count = 1 };
        await silos.StartAsync(1, 2);

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => RepeatAsync(late => silos[2].TakeSeatAsync(NodeId.Of(1), late)));

        Assert.Equal(LabFailure.Conflict, refusal.Reason);
        Assert.Contains("Append silos to Raft:Members until there are 3", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task The_cluster_outlives_all_silos_of_its_settings()
    {
        await using TestFounders silos = new(7) { Count = 3 };
        await silos.StartAsync(1, 2, 3, 4, 5, 6);
        await using FoundingGroup client = silos.NewClient();
        Assert.NotNull(await client.Documents.WriteAsync("list", 0, "one"u8.ToArray()));

        // The first holder runs, and the second is gone. Without the second, the third seat must stay.
        await RepeatAsync(late => silos[4].TakeSeatAsync(NodeId.Of(1), late));
        await silos.StopAsync(2);
        LabException refusal = await Assert.ThrowsAsync<LabException>(() => silos[6].TakeSeatAsync(NodeId.Of(3), default));
        Assert.Contains("the others have no majority", refusal.Message, StringComparison.Ordinal);
        await RepeatAsync(late => silos[5].TakeSeatAsync(NodeId.Of(2), late));
        await RepeatAsync(late => silos[6].TakeSeatAsync(NodeId.Of(3), late));
        await silos.UntilMembersAreAsync("n1.1 n2.1 n3.1", client);

        // Former founders get no seat back, with their old directories or with empty ones.
        await silos.StopAsync(1);
        silos.LoseDisk(1);
        await silos.StartAsync(1, 2);
        await UntilAsync(() => silos[1].CanTakeSeat && silos[2].CanTakeSeat && silos[3].CanTakeSeat);
        await Task.WhenAll(Enumerable.Range(1, 6).Select(silos.StopAsync));

        await silos.StartAsync(4, 5, 6);
        Assert.Equal("one"u8.ToArray(), (await client.Documents.ReadAsync("list")).Bytes.ToArray());

        // A founder with a new address tells the other one, and the two are a majority.
        await Task.WhenAll(silos.StopAsync(4), silos.StopAsync(5));
        silos.Relocate(5);
        await silos.StartAsync(5);
        await silos.StartAsync(4);

        // One living founder is enough for a new client, and for a founder that has lost its disk.
        silos.Listed = [1, 5];
        await silos.StopAsync(6);
        silos.LoseDisk(6);
        await silos.StartAsync(6);
        await silos.UntilMembersAreAsync("n1.1 n2.1 n3.2");

        silos.Listed = [6, 4, 5, 7];
        await silos.StopAsync(4);
        await silos.StartAsync(4, 7);
        await silos.UntilMembersAreAsync("n1.1 n2.1 n3.2 n4.1");
    }

    [Fact]
    public async Task A_founder_with_a_damaged_snapshot_keeps_its_vote_and_needs_only_one_other_founder()
    {
        await using TestFounders silos = new(3) { SnapshotEntries = 5 };
        await silos.StartAsync(1, 2, 3);
        Assert.NotNull(await silos[1].Documents.WriteAsync("list", 0, "one"u8.ToArray()));
        await StopWithSnapshotAsync(silos, 3);
        foreach (string snapshot in silos.SnapshotsOf(3))
        {
            byte[] bytes = await File.ReadAllBytesAsync(snapshot);
            bytes[bytes.Length / 2] ^= 1;
            await File.WriteAllBytesAsync(snapshot, bytes);
        }

        await silos.StopAsync(1);
        await silos.StartAsync(3);

        Assert.Equal("one"u8.ToArray(), (await silos[3].Documents.ReadAsync("list")).Bytes.ToArray());
        await silos.UntilMembersAreAsync("n1 n2 n3");
        Assert.Contains(silos.Logged, static line => line.Contains("has got its state", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_founder_is_renewed_only_while_the_others_have_a_majority()
    {
        await using TestFounders silos = new(3);
        await silos.StartAsync(1, 2, 3);
        Assert.NotNull(await silos[1].Documents.WriteAsync("list", 0, "one"u8.ToArray()));
        await silos.StopAsync(1);
        Assert.Equal(LabFailure.Conflict, (await Assert.ThrowsAsync<LabException>(() => silos[3].RenewAsync(NodeId.Of(3), default))).Reason);
        await silos.StartAsync(1);

        await RepeatAsync(late => silos[3].RenewAsync(NodeId.Of(3), late));
        await RepeatAsync(late => silos[3].RenewAsync(NodeId.Of(3), late));

        await silos.UntilMembersAreAsync("n1 n2 n3.1");
        await silos.StopAsync(1);
        Assert.Equal("one"u8.ToArray(), (await silos[3].Documents.ReadAsync("list")).Bytes.ToArray());
    }

    [Fact]
    public async Task A_silo_of_an_application_takes_a_seat_and_keeps_it_across_a_restart()
    {
        await using FoundedCluster silos = new(founders: 3, TestPorts.Take, ("Raft:Seat", $"127.0.0.1:{TestPorts.Take(1)[0]}"));
        await silos.StartAsync(0, 1, 2, 3);
        await RepeatAsync(late => silos[3].Get<FoundingGroup>().TakeSeatAsync(NodeId.Of(1), late));
        await silos.StopAsync();

        // The group has no majority without the moved seat.
        await silos.StartAsync(2, 3);
        Assert.Equal(new NodeId(1, 1), (await silos[3].Get<FoundingGroup>().Node!.AskAsync(new StatusQuestion(), default)).Status!.Id);
    }

    /// <summary>Only its files show that a node has stored a snapshot.</summary>
    private static async Task StopWithSnapshotAsync(TestFounders silos, int number)
    {
        while (true)
        {
            for (int write = 0; write < silos.SnapshotEntries * 4; write++)
            {
                await silos[number].Documents.WriteAsync("filler", 0, default);
            }

            await silos.StopAsync(number);
            using (WriteAheadLog files = silos.OpenFiles(number))
            {
                if ((await new FileNodeStorage(files, $"@founders/n{number}").ReadAsync()).Snapshot is not null)
                {
                    return;
                }
            }

            await silos.StartAsync(number);
        }
    }

    /// <summary>Repeats a call while founders are too slow to answer, as the keeper of a cluster does.</summary>
    private static async Task RepeatAsync(Func<CancellationToken, Task> call)
    {
        using CancellationTokenSource late = new(TestFounders.Patience * 2);
        while (true)
        {
            try
            {
                await call(late.Token);
                return;
            }
            catch (LabException refusal) when (refusal.Message.Contains("the others have no majority", StringComparison.Ordinal))
            {
                late.Token.ThrowIfCancellationRequested();
            }
        }
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using CancellationTokenSource late = new(TestFounders.Patience);
        while (!condition())
        {
            await Task.Delay(10, late.Token);
        }
    }
}
