namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class FramingTests
{
    [Theory]
    [InlineData("?embed=ring+logs", "*")]
    [InlineData("?view=logs&embed=", "*")]
    [InlineData("", "'none'")]
    [InlineData("?view=embed&embedded=ring", "'none'")]
    [InlineData("sign-in?embed=ring", "'none'")]
    public async Task Only_addresses_for_frames_may_be_framed(string address, string ancestors)
    {
        await using DashboardHost host = await DashboardHost.StartAsync();
        using HttpClient client = new();
        using HttpResponseMessage answer = await client.GetAsync(host.Address + address);
        Assert.EndsWith($"frame-ancestors {ancestors}", Assert.Single(answer.Headers.GetValues("Content-Security-Policy")), StringComparison.Ordinal);
        Assert.False(answer.Headers.Contains("X-Frame-Options"), "an older header contradicts it");
    }
}
