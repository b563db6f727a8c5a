namespace RaftOrleans.Simulation.Tests;

/// <summary>A group is written as the letters of its voters' silos, the leader first.</summary>
public class LeaderSpreadTests
{
    [Theory]
    [InlineData("abc abc abc abc", "1 1 2", 2)]
    [InlineData("abc abc bac bac", "1 1 2", 1)]
    [InlineData("abc abc bac cab", "1 1 2", 0)]
    [InlineData("abc abc bde cde", "1 1 1 1", 2)]
    [InlineData("a a a bc", "1 3", 0)]
    public void Leaders_even_out_with_the_fewest_moves(string groups, string counts, int moves)
    {
        string[] voters = groups.Split(' ');
        Assert.Equal(moves, Settle(voters));
        Assert.Equal(counts, string.Join(' ', voters.CountBy(static group => group[0]).Select(static silo => silo.Value).Order()));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Any_layout_comes_to_rest_where_no_voter_has_two_leaders_fewer_than_its_leader()
    {
        Random random = new(1);
        for (int layout = 0; layout < 300; layout++)
        {
            string silos = "abcdefghi"[..random.Next(3, 10)];
            string[] voters = [.. Enumerable.Range(0, random.Next(1, 20)).Select(_ => Draw(silos))];
            Settle(voters);
            Assert.All(voters, group => Assert.InRange(Led(group[0]) - group.Min(Led), 0, 1));

            int Led(char silo) => voters.Count(group => group[0] == silo);
        }

        string Draw(string silos) => string.Concat(silos.OrderBy(_ => random.Next()).Take(3).Order());
    }

    [Theory]
    [InlineData("1 2 3 4", "")]
    [InlineData("1 2 3", "3")]
    public void Nothing_moves_while_a_group_has_no_leader_or_two(string groups, string ledByOther) => Assert.Null(
        LeaderSpread.NextMove(groups.Split(' '), [new("a", ["1", "2", "3"], []), new("b", [ledByOther], ["1", "2"])]));

    private static int Settle(string[] voters)
    {
        string[] names = [.. voters.Select(static (_, place) => $"{place}")];
        int moves = 0;
        while (LeaderSpread.NextMove(names, string.Concat(voters).Distinct().Select(RolesOf)) is { } move)
        {
            Assert.InRange(++moves, 1, 2 * voters.Length);
            int group = Array.IndexOf(names, move.Group);
            voters[group] = string.Concat((move.To + voters[group]).Distinct());
        }

        return moves;

        StorageRoles RolesOf(char silo) => new(
            $"{silo}",
            [.. names.Where((_, group) => voters[group][0] == silo)],
            [.. names.Where((_, group) => voters[group].Skip(1).Contains(silo))]);
    }
}
