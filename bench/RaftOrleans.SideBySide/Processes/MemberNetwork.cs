namespace RaftOrleans.SideBySide;

/// <summary>The network that <c>bench/outages/run.sh</c> gives three members, and its faults. Without it, they use loopback.</summary>
internal sealed class MemberNetwork(ProcessSet system)
{
    private static readonly string? Prefix = Environment.GetEnvironmentVariable("BENCH_MEMBER_NETWORK");

    public static bool Exists => Prefix is not null;

    public static string AddressOf(int member) => Exists ? $"{Prefix}.{member}.2" : "127.0.0.1";

    /// <summary>The beginning of a command that runs on the machine of a member.</summary>
    public static string[] Inside(int member) => Exists ? ["ip", "netns", "exec", $"member{member}"] : [];

    public Task DropAsync(int from, int to) => AddAsync($"ip saddr {AddressOf(from)} ip daddr {AddressOf(to)} drop");

    public async Task CutAsync(int member, params int[] others)
    {
        foreach (int other in others)
        {
            await DropAsync(member, other);
            await DropAsync(other, member);
        }
    }

    /// <summary>As a firewall that has lost its table, the router passes only connections whose beginning it sees from now on.</summary>
    public async Task ForgetConnectionsAsync()
    {
        int mark = Random.Shared.Next(1, int.MaxValue);
        await AddAsync($"tcp flags == syn ct mark set {mark}");
        await AddAsync($"ct mark != {mark} drop");
        await AddAsync("ct state invalid drop");
    }

    public Task HealAsync() => system.RunAsync("nft", ["nft", "flush chain ip bench faults"]);

    private Task<string> AddAsync(string rule) => system.RunAsync("nft", ["nft", $"add rule ip bench faults {rule}"]);
}
