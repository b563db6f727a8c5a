using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>A group that was made later than the moment to which time was taken back is not there, and that is said.</summary>
[Tier(Tier.Gate)]
public sealed class MissingGroupTests
{
    [Fact]
    public async Task Whoever_looks_at_a_group_before_it_was_made_is_told_when_it_comes()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.Clock.PauseAsync();
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(3));
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g3" });
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(5));
        GroupWatch watch = new GroupWatches(lab, TimeProvider.System).Of("g3");
        using IDisposable watching = watch.Subscribe(static () => { });
        await Deadlines.UntilAsync("the group to be seen", () => watch.Latest is not null);

        await lab.Stepping.RewindAsync(TimeSpan.FromSeconds(1));
        await UntilProblemAsync("there is no group 'g3' yet; it is created at 3.000 s");

        // Now it is not made any more.
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(1));
        await UntilProblemAsync("there is no group 'g3' any more; time was rewound to before it was created");
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(9));
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g3" });
        await UntilProblemAsync(null);
        await lab.DeleteGroupAsync("g3");
        await UntilProblemAsync("there is no group 'g3'");

        Task UntilProblemAsync(string? problem) => Deadlines.UntilAsync($"the problem to be: {problem}", () => watch.Problem == problem);
    }
}
