using System.Text;

namespace RaftOrleans.Client.Tests;

/// <summary>No input gives a stack trace: a damaged file ends in a result, or in an error that names the cause.</summary>
public sealed class MutatedInputTests
{
    [Theory]
    [InlineData("scenarios", 60)]
    [InlineData("traces", 100)]
    [InlineData("recordings", 40)]
    [InlineData("histories", 150)]
    [InlineData("edn", 150)]
    [InlineData("answers", 500)]
    [InlineData("codec", 500)]
    [InlineData("logs", 30)]
    public async Task A_mutated_input_gives_a_result_or_the_error_of_its_reader(string kind, int usualSeeds)
    {
        using InputReader reader = InputReader.All[kind]();
        IReadOnlyList<byte[]> samples = await reader.SamplesAsync();
        int seeds = LongTests.AreWanted ? 10 * usualSeeds : usualSeeds;
        int accepted = 0;
        for (int seed = 1; seed <= seeds; seed++)
        {
            Mutator mutator = new(seed);
            byte[] input = mutator.Mutate(mutator.Pick(samples), reader.IsText);
            Exception? failure = await Record.ExceptionAsync(async () => accepted += await reader.FeedAsync(input) is null ? 1 : 0);
            if (failure is not null)
            {
                Assert.Fail($"seed {seed}: {failure}\ninput: {(reader.IsText ? Encoding.UTF8.GetString(input) : Convert.ToHexString(input))}");
            }
        }

        // Otherwise the mutations test only the parser, or nothing.
        Assert.InRange(accepted, 1, seeds - 1);
    }
}
