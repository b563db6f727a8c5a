using System.Net;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>A running silo declares another one dead only with evidence that its process has ended.</summary>
public sealed class ClosedPortsTests
{
    /// <summary>Each witness is a letter: yes, no, failed, or silent.</summary>
    [Theory]
    [InlineData("Refused", "y", true)]
    [InlineData("Refused", "n", false)]
    [InlineData("Refused", "f", false)]
    [InlineData("Refused", "", false)]
    [InlineData("Refused", "yn", false)]
    [InlineData("Refused", "syy", true)]
    [InlineData("Refused", "ynf", false)]
    [InlineData("UnusedHere", "", true)]
    [InlineData("Unreached", "y", false)]
    [InlineData("Open", "yyy", false)]
    public async Task A_closed_port_counts_on_this_machine_or_if_most_silos_see_it(string seen, string witnesses, bool hasEnded)
    {
        IEnumerable<Task<bool>> answers = witnesses.Select(static letter => letter switch
        {
            'f' => Task.FromException<bool>(new TimeoutException()),
            's' => new TaskCompletionSource<bool>().Task,
            _ => Task.FromResult(letter == 'y'),
        });

        Assert.Equal(hasEnded, await ClosedPorts.HasEndedAsync(Enum.Parse<PortState>(seen), witnesses.Length + 2, answers).WaitAsync(TestGroup.Patience));
    }

    [Fact]
    public async Task A_firewall_or_a_cut_network_is_no_evidence_without_a_closed_connection()
    {
        SiloAddress address = SiloAddress.New(IPAddress.Loopback, 1, 1);
        SiloLink link = new(address, "other", new SiloRoute(null!, address), TimeProvider.System);
        Assert.Equal(PortState.Open, await LookAsync(PortState.Refused));

        link.Connected();
        link.End();
        Assert.Equal(PortState.Open, await LookAsync(PortState.Refused));

        link.Disconnected();
        Assert.Equal((PortState.Refused, PortState.Unreached), (await LookAsync(PortState.Refused), await LookAsync(PortState.Unreached)));

        link.Doubt();
        Assert.Equal((PortState.Refused, PortState.Open), (await LookAsync(PortState.Unreached), await LookAsync(PortState.Open)));

        Task<PortState> LookAsync(PortState port) => ClosedPorts.LookAsync(link, () => Task.FromResult(port));
    }

    [Fact]
    public void The_transport_of_Orleans_is_known_to_have_ports()
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        builder.AddRaftSilo();
        using IHost host = builder.Build();

        Assert.True(host.Get<DirectDialer>().UsesSockets);
    }
}
