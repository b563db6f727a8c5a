namespace RaftOrleans.Grains.Tests.Silos;

public class GroupWakerTests
{
    private static readonly string[] Groups = [.. Enumerable.Range(0, 3 * GroupWaker.PerRound).Select(static group => $"g{group}")];

    private readonly List<string> _woken = [];

    [Fact]
    public void Each_round_wakes_the_next_groups_and_those_that_failed()
    {
        GroupWaker waker = WakerOf(static group => group == "g1" ? Task.FromException<bool>(new TimeoutException()) : Task.FromResult(true));

        for (int round = 0; round < 3; round++)
        {
            waker.Round(Groups, isForAll: false);
        }

        Assert.Equal(Groups.Concat(["g1", "g1"]).Order(), _woken.Order());
    }

    [Fact]
    public void A_silo_that_does_not_answer_gets_no_more_groups_to_start()
    {
        WakerOf(static _ => new TaskCompletionSource<bool>().Task).Round(Groups, isForAll: true);

        Assert.Equal(GroupWaker.AtOnce, _woken.Count);
    }

    private GroupWaker WakerOf(Func<string, Task<bool>> answer) => new(group =>
    {
        _woken.Add(group);
        return answer(group);
    });
}
