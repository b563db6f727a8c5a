using Microsoft.AspNetCore.Server.Kestrel.Core;
using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

public sealed class FollowedNodeTests
{
    [Theory]
    [InlineData("n9", true)]
    [InlineData("n3", false)]
    [InlineData("all", false)]
    public void The_banner_warns_of_a_followed_node_that_no_group_has(string followed, bool isWarned)
    {
        SiloSettings settings = SiloProgram.Load(new SiloCommandLine().Read(["--follow", followed], TextWriter.Null)!);
        Listeners listeners = new(settings);
        listeners.Configure(new KestrelServerOptions());
        using StringWriter banner = new();

        Banner.Write(banner, settings, new Dictionary<string, GroupStatus>(), "orleans", "memory", listeners);

        Assert.Equal(isWarned, banner.ToString().Contains($"Logs:Follow is {followed}, but no group", StringComparison.Ordinal));
    }
}
