using System.Net;

namespace RaftOrleans.Grains.Tests.Links;

public class SiloLinkTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silo_is_absent_unless_beats_pass_in_both_directions(bool isHeard)
    {
        SiloAddress address = SiloAddress.New(IPAddress.Loopback, 11_111, 1);
        bool told = true;
        SiloLink link = new(address, "other", new SiloRoute(Fake.Of<ISiloPost>((_, arguments) => Task.FromResult(told = (bool)arguments[1]!)), address), TimeProvider.System);
        for (int beat = 0; beat <= SiloLink.MissedBeats; beat++)
        {
            Assert.True(link.IsPresent);
            if (isHeard)
            {
                link.Heard(hearsThisSilo: false, slowdown: 1);
            }

            link.Beat(slowdown: 1);
        }

        Assert.Equal((false, isHeard), (link.IsPresent, told));
        Assert.False(link.Beat(slowdown: 8));
        link.Heard(hearsThisSilo: true, slowdown: 1);
        Assert.Equal((true, true), (link.Beat(slowdown: 1), link.IsPresent));
    }

    [Theory]
    [InlineData(SiloLoad.FewestNodes - 1, 1)]
    [InlineData(SiloLoad.FewestNodes, SiloLoad.MostSlowdown)]
    public void A_silo_with_many_nodes_slows_them_down_while_it_lags(int nodes, int slowdown)
    {
        SiloLoad load = new();

        Assert.Equal(slowdown, After(10, TimeSpan.FromSeconds(1)));
        Assert.Equal(1, After(5 * SiloLoad.CalmBeats, TimeSpan.Zero));

        int After(int beats, TimeSpan lag)
        {
            for (int beat = 0; beat < beats; beat++)
            {
                load.Note(lag, nodes);
            }

            return load.Slowdown;
        }
    }

    [Theory]
    [InlineData(1000, 1000, SiloLoad.MostSlowdownOfFew)]
    [InlineData(1000, 0, 1)]
    [InlineData(40, 40, 1)]
    public void A_silo_with_few_nodes_slows_them_down_only_while_it_is_starved(int evenLag, int oddLag, int slowdown)
    {
        SiloLoad load = new();

        Assert.Equal(slowdown, After(300, beat => beat % 2 == 0 ? evenLag : oddLag));
        Assert.Equal(1, After(5 * SiloLoad.CalmBeats, static _ => 0));

        int After(int beats, Func<int, int> lag)
        {
            for (int beat = 0; beat < beats; beat++)
            {
                load.Note(TimeSpan.FromMilliseconds(lag(beat)), nodes: 10);
            }

            return load.Slowdown;
        }
    }
}
