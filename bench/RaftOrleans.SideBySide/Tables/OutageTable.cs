using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

/// <summary>How long writes wait under faults that leave a connected majority. Each round has a new cluster.</summary>
internal sealed class OutageTable(Workspace workspace, double seconds)
{
    /// <summary>Through each member. It is the resolution of the result.</summary>
    private const int CallsPerSecond = 20;

    private const double WarmUpSeconds = 3;
    private const double LeadInSeconds = 1;

    /// <summary>The time between two faults. The first one is noticed by then.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(3);

    /// <summary>In each fault, 0 is the member that leads, and 1 and 2 are its followers.</summary>
    private static readonly Fault[] Faults =
    [
        new("kill", "`kill -9` of the leader", [1, 2], static on => on.KillAsync(0)),
        new("silence", "the leader's machine goes silent", [1, 2], static on => on.CutAsync(0, 1, 2)),
        new("cut", "one of the leader's links is cut", [0, 1, 2], static on => on.CutAsync(0, 1)),
        new("one-way", "that link is cut one way", [0, 1, 2], static on => on.Network.DropAsync(on.Members[1], on.Members[0])),
        new("firewall", "a firewall forgets all connections", [0, 1, 2], static on => on.Network.ForgetConnectionsAsync()),
        new("restart", "the leader is killed, and another restarts", [2], static on => on.RestartAfterAsync(on.KillAsync(0), 1)),
        new("cut-restart", "a link is cut, and the third member restarts", [0, 1], static on => on.RestartAfterAsync(on.CutAsync(0, 1), 2)),
        new("silence-restart", "the leader goes silent, and another restarts", [2],
            static on => on.RestartAfterAsync(on.CutAsync(0, 1, 2), 1)),
    ];

    public static string[] Names => Array.ConvertAll(Faults, static fault => fault.Name);

    public async Task WriteAsync(string[] systems, string[] faults, int rounds)
    {
        if (!MemberNetwork.Exists)
        {
            throw new BenchmarkException("The faults need a network of their own. Run bench/outages/run.sh.");
        }

        Head(
            $"The longest gap of `SendAsync` and of etcd's `Put` through one member, in s; {Rounds(rounds)}. Each fault lasts {seconds} s.",
            ["fault"],
            [.. systems.SelectMany(static system => (string[])[$"{system}: gap", "failed calls"])]);
        foreach (Fault fault in Faults.Where(fault => faults.Contains(fault.Name)))
        {
            List<string> cells = [fault.Title];
            foreach (string system in systems)
            {
                cells.AddRange(await MeasureAsync(system, fault, rounds));
            }

            Line([.. cells]);
        }
    }

    /// <summary>The longest time from the start of a call until it, or a later one, succeeds. It is infinite if none does.</summary>
    private static double GapOf(PacedCall[] calls)
    {
        (double gap, double served) = (0, double.PositiveInfinity);
        foreach (PacedCall call in calls.OrderByDescending(static call => call.Due))
        {
            served = call.Failure is null ? Math.Min(served, call.Ended) : served;
            gap = Math.Max(gap, served - call.Due);
        }

        return gap / 1000;
    }

    private async Task<string[]> MeasureAsync(string name, Fault fault, int rounds)
    {
        List<PacedCall[][]> measured = [];
        for (int round = 0; round < rounds; round++)
        {
            using Contender system = Catalog.Create(workspace, name);
            if (!await system.TryStartAsync())
            {
                return ["-", "-"];
            }

            measured.Add(await RunAsync(system, fault));
        }

        double gap = new Sample(measured.Select(static members => members.Max(GapOf))).Median;
        PacedCall[] all = [.. measured.SelectMany(static members => members).SelectMany(static calls => calls)];
        bool hasEndedBefore = gap < seconds - Gap.TotalSeconds - LeadInSeconds;
        return [hasEndedBefore ? Figure(gap, 1) : "whole fault", $"{all.Count(static call => call.Failure is not null):N0}"];
    }

    /// <returns>The calls through each member that counts.</returns>
    private async Task<PacedCall[][]> RunAsync(Contender system, Fault fault)
    {
        Job writes = Row.Command with { CallsPerSecond = CallsPerSecond, Seconds = LeadInSeconds + seconds };
        await system.PrepareAsync(writes);
        await system.RunAsync(writes with { Callers = 16, Seconds = WarmUpSeconds });
        int leader = (await system.UntilLedAsync())[0].Leader!.Value;
        Target target = new(system, [.. Enumerable.Range(leader, Contender.Three).Select(static member => member % Contender.Three)]);

        Task<PacedCall[][]> pacing = Task.WhenAll(
            fault.Through.Select(role => system.Places.FindAll(place => place.Member == target.Members[role]).PaceAsync(writes)));
        await Task.Delay(TimeSpan.FromSeconds(LeadInSeconds));
        await Task.WhenAll(fault.Inject(target), Task.Delay(TimeSpan.FromSeconds(seconds)));
        await target.Network.HealAsync();
        return await pacing;
    }

    /// <summary>Only the callers on the members in <c>Through</c> count.</summary>
    private sealed record Fault(string Name, string Title, int[] Through, Func<Target, Task> Inject);

    /// <summary>A cluster whose <c>Members</c> begin with the leader.</summary>
    private sealed record Target(Contender System, int[] Members)
    {
        public MemberNetwork Network { get; } = new(System);

        public Task KillAsync(int role) => Task.Run(System.Members[Members[role]].Stop);

        public Task CutAsync(int role, params int[] others) =>
            Network.CutAsync(Members[role], Array.ConvertAll(others, other => Members[other]));

        public async Task RestartAfterAsync(Task fault, int role)
        {
            await fault;
            await Task.Delay(Gap);
            await System.RestartMemberAsync(Members[role]);
        }
    }
}
