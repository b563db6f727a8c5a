using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.JSInterop;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>All that a page holds and does, without its markup. It samples the group only when it is told to.</summary>
internal sealed class PageBehind : IAsyncDisposable
{
    private readonly ServiceProvider _host;
    private readonly AsyncServiceScope _browser;

    public PageBehind(ILab lab, string query = "", FakeTab? tab = null)
    {
        Address = new FakeAddress(query);
        _host = new ServiceCollection().AddSingleton(lab).AddSingleton(TimeProvider.System).AddDashboardParts()
            .AddScoped<NavigationManager>(_ => Address).AddScoped<IJSRuntime>(_ => tab ?? new FakeTab()).BuildServiceProvider();
        _browser = _host.CreateAsyncScope();
    }

    public FakeAddress Address { get; }

    public DashboardState State => Get<DashboardState>();

    public GroupActions Actions => Get<GroupActions>();

    public RunVisit Visit => Get<RunVisit>();

    public GroupWatch Watch => Get<GroupWatches>().Of(State.GroupName);

    public GroupActivity Activity => State.Activities.Of(State.GroupName);

    /// <summary>A world with the group <c>default</c> and its first leader. Its time runs fast.</summary>
    public static async Task<SimulatedLab> StartWorldAsync(int nodes = 3, long seed = 1)
    {
        SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = seed });
        await lab.Clock.SetSpeedAsync(20);
        await CreateGroupAsync(lab, nodes);
        return lab;
    }

    public static async Task CreateGroupAsync(ILab lab, int nodes = 3)
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = nodes });
        await SettledAsync(lab);
    }

    /// <summary>Waits until a leader has committed its whole log, and all running members have applied it.</summary>
    public static async Task<GroupStatus> SettledAsync(ILab lab)
    {
        GroupStatus status = null!;
        await Deadlines.UntilAsync("the group to settle", async () => IsSettled(status = await lab.Group("default").GetStatusAsync()));
        return status;

        static bool IsSettled(GroupStatus status) => !status.Leader.IsNone
            && status.Node(status.Leader) is { LastIndex: > 0, Membership: { IsJoint: false, Joining.IsEmpty: true } members } leader
            && status.Nodes.Where(node => node.Health == NodeHealth.Running && members.Contains(node.Id))
                .All(node => node.LastApplied == leader.LastIndex);
    }

    public T Get<T>()
        where T : notnull => _browser.ServiceProvider.GetRequiredService<T>();

    public async Task LookAsync()
    {
        await Watch.LookAsync();
        await Activity.LookAsync(withStates: true);
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        await _host.DisposeAsync();
    }
}
