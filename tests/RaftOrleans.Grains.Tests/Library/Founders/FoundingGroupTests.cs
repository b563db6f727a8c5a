using System.Security.Authentication;
using System.Text;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public class FoundingGroupTests
{
    [Fact]
    public async Task Founders_sleep_when_idle_and_keep_documents_while_one_of_three_is_away()
    {
        await using TestFounders founders = new(3);
        await founders.StartAsync(1, 2, 3);
        await using FoundingGroup client = founders.NewClient();
        long? first = await client.Documents.WriteAsync("list", 0, "one"u8.ToArray());
        Assert.NotNull(first);
        Assert.Null(await founders[2].Documents.WriteAsync("list", 0, "late"u8.ToArray()));

        using CancellationTokenSource deadline = new(TestFounders.Patience);
        while (!(await client.Group.GetStatusAsync(deadline.Token)).Nodes.All(static node => node.IsAsleep))
        {
            await Task.Delay(10, deadline.Token);
        }

        await founders.StopAsync(1);
        long? second = await client.Documents.WriteAsync("list", first.Value, "two"u8.ToArray());
        Assert.NotNull(second);
        await Repeated.UntilAsync(
            () => GroupCondition.FindAsync(client.Group, null, TimeProvider.System, CancellationToken.None),
            static condition => condition.Status == HealthStatus.Degraded && condition.Reason.EndsWith("is unreachable", StringComparison.Ordinal));
        await founders.StartAsync(1);

        Assert.Equal("two", Text(await founders[1].Documents.ReadAsync("list")));
        await founders.StopAsync(2);
        Assert.True(await client.Documents.RemoveAsync("list", second.Value));
        Assert.Equal(0, (await founders[3].Documents.ReadAsync("list")).Version);
    }

    [Fact]
    public async Task A_founder_without_its_disk_comes_back_as_a_new_member()
    {
        await using TestFounders founders = new(3);
        await founders.StartAsync(1, 2, 3);
        Assert.NotNull(await founders[1].Documents.WriteAsync("list", 0, "one"u8.ToArray()));
        await founders.StopAsync(3);
        string old = founders.LoseDisk(3);

        await founders.StartAsync(3);
        await founders.UntilMembersAreAsync("n1 n2 n3.1");
        Assert.Contains(founders.Logged, static line => line.Contains("or has lost its disk", StringComparison.Ordinal));

        // The group can do without another one now, so the new member has all that the old one had.
        await founders.StopAsync(1);
        Assert.Equal("one", Text(await founders[3].Documents.ReadAsync("list")));
        await founders.StartAsync(1);

        // The old disk knows nothing of the votes of the new member.
        await founders.StopAsync(3);
        founders.BringBack(3, old);
        await founders.StartAsync(3);
        await founders.UntilMembersAreAsync("n1 n2 n3.2");
    }

    [Fact]
    public async Task A_single_founder_can_become_three()
    {
        await using TestFounders founders = new(3) { Count = 1 };
        await founders.StartAsync(1);
        Assert.NotNull(await founders[1].Documents.WriteAsync("list", 0, "one"u8.ToArray()));
        await founders.StopAsync(1);

        founders.Count = 3;
        await founders.StartAsync(1, 2, 3);

        await founders.UntilMembersAreAsync("n1 n2.1 n3.1");
        await founders.StopAsync(1);
        Assert.Equal("one", Text(await founders[3].Documents.ReadAsync("list")));
    }

    [Fact]
    public async Task A_founder_with_the_files_of_another_cluster_takes_no_part()
    {
        await using TestFounders others = new(3);
        await others.StartAsync(1, 2, 3);
        await others.StopAsync(3);
        await using TestFounders founders = new(3);
        await founders.StartAsync(1, 2, 3);
        await founders.StopAsync(3);

        founders.BringBack(3, others.LoseDisk(3));
        await founders.StartAsync(3);

        using CancellationTokenSource deadline = new(TestFounders.Patience);
        while (!founders.Logged.Any(static line => line.Contains("has the files of a different cluster", StringComparison.Ordinal)))
        {
            await Task.Delay(10, deadline.Token);
        }

        // Both sides log it, so the advice must not cost the named silo its files.
        Assert.Contains(founders.Logged, static line => line.Contains("move their files away, and keep those", StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_a_silo_has_known_alone_is_known_to_all()
    {
        await using TestFounders founders = new(1);
        await KnowAloneAsync("one");
        await founders.StartAsync(1);
        Assert.Equal("one", Text(await founders[1].Documents.ReadAsync("group/opera")));
        await founders.StopAsync(1);

        // It was alone again in between, and has another group of the same name.
        await KnowAloneAsync("another");
        OrleansConfigurationException error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => founders.StartAsync(1));
        Assert.Contains("group/opera", error.Message, StringComparison.Ordinal);

        async Task KnowAloneAsync(string group)
        {
            using WriteAheadLog files = founders.OpenFiles(1);
            Assert.NotNull(await new LogDocuments(files).WriteAsync("group/opera", 0, Encoding.UTF8.GetBytes(group)));
        }
    }

    [Fact]
    public async Task Founders_wait_for_all_before_the_first_start_and_say_for_which()
    {
        await using TestFounders founders = new(3);
        Task two = founders.StartAsync(1, 3);
        using CancellationTokenSource deadline = new(TestFounders.Patience);
        while (!founders.Logged.Any(static line => line.Contains("waits for the others", StringComparison.Ordinal)))
        {
            await Task.Delay(10, deadline.Token);
        }

        Assert.False(two.IsCompleted);
        await founders.StartAsync(2);
        await two;
    }

    [Fact]
    public async Task A_process_with_another_secret_is_rejected()
    {
        await using TestFounders founders = new(1);
        await founders.StartAsync(1);
        await using FoundingGroup stranger = founders.NewStranger();

        using CancellationTokenSource deadline = new(TestFounders.Patience);
        while (!founders.Logged.Any(IsRejection))
        {
            Assert.Equal(NodeHealth.Unreachable, (await stranger.Group.GetStatusAsync(deadline.Token)).Nodes[0].Health);
        }

        // A slow machine may give an attempt up before its handshake is over.
        while ((await Assert.ThrowsAsync<IOException>(() => stranger.Documents.ReadAsync("list", deadline.Token))).GetBaseException() is not AuthenticationException)
        {
            deadline.Token.ThrowIfCancellationRequested();
        }

        Assert.InRange(founders.Logged.Count(IsRejection), 1, 2);
        await using FoundingGroup client = founders.NewClient();
        Assert.Equal(0, (await client.Documents.ReadAsync("list")).Version);

        static bool IsRejection(string line) => line.Contains("was rejected: the other end has another secret", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Founders_that_lose_one_disk_after_the_other_lose_no_document()
    {
        const int seed = 1;
        Random random = new(seed);
        await using TestFounders founders = new(3);
        await founders.StartAsync(1, 2, 3);
        await using FoundingGroup client = founders.NewClient();
        int[] lives = new int[3];
        long version = 0;
        for (int round = 1; round <= 12; round++)
        {
            int victim = random.Next(3);
            Task<long?> writing = client.Documents.WriteAsync("list", version, Encoding.UTF8.GetBytes($"{round}"));
            await founders.StopAsync(victim + 1);
            version = (await writing)!.Value;
            if (random.Next(3) > 0)
            {
                founders.LoseDisk(victim + 1);
                lives[victim]++;
            }

            await founders.StartAsync(victim + 1);
            await founders.UntilMembersAreAsync(string.Join(' ', lives.Select(static (life, number) => $"{new Consensus.NodeId(number + 1, life)}")));
            Assert.Equal($"{round}", Text(await founders[victim + 1].Documents.ReadAsync("list")));
        }
    }

    [Fact]
    public async Task Calls_end_where_no_majority_answers()
    {
        await using TestFounders founders = new(3) { CallPatience = null };
        await founders.StartAsync(1, 2, 3);
        await founders.StopAsync(2);
        await founders.StopAsync(3);

        Task[] calls = [founders[1].Documents.ReadAsync("list"), founders[1].Documents.WriteAsync("list", 0, default)];
        founders.Time.Skip(founders.MembersOf(1).Patience);

        foreach (Task call in calls)
        {
            await Assert.ThrowsAsync<IOException>(() => call.WaitAsync(TestFounders.Patience / 2));
        }
    }

    [Fact]
    public async Task Founders_of_which_a_majority_has_lost_its_disks_stand_still_and_say_what_to_do()
    {
        await using TestFounders founders = new(3) { CallPatience = null };
        await founders.StartAsync(1, 2, 3);
        for (int number = 1; number <= 3; number++)
        {
            await founders.StopAsync(number);
        }

        founders.LoseDisk(1);
        founders.LoseDisk(2);
        Task starting = founders.StartAsync(1, 2, 3);

        using CancellationTokenSource deadline = new(TestFounders.Patience);
        while (!founders.Logged.Any(static line => line.Contains("bring back the files", StringComparison.Ordinal)))
        {
            await Task.Delay(100, deadline.Token);
        }

        Assert.False(starting.IsCompleted);
        Assert.All((await founders[3].Group.GetStatusAsync()).Nodes, static node => Assert.NotEqual(Consensus.Role.Leader, node.Role));
    }

    private static string Text(DocumentVersion document) => Encoding.UTF8.GetString(document.Bytes.Span);
}
