using System.Buffers.Binary;
using System.Text;

namespace RaftOrleans.Client.Tests;

/// <summary>No input gives a stack trace: a damaged file ends in a result, or in an error that names the cause.</summary>
public sealed class MutatedInputTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("scenarios", 60)]
    [InlineData("traces", 100)]
    [InlineData("recordings", 40)]
    [InlineData("histories", 150)]
    [InlineData("edn", 150)]
    [InlineData("answers", 500)]
    [InlineData("codec", 500)]
    [InlineData("logs", 30)]
    public async Task A_mutated_input_gives_a_result_or_the_error_of_its_reader(string kind, int baseSeeds)
    {
        using InputReader reader = InputReader.All[kind]();
        IReadOnlyList<byte[]> samples = await reader.SamplesAsync();
        int seeds = LongTests.Count(baseSeeds / 2, 2 * baseSeeds, 30 * baseSeeds);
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

    /// <summary>Inputs that the seeds above, or a coverage-guided fuzzer, rarely reach.</summary>
    [Theory]
    [InlineData("edn", """#T#_{"process":"invoke","f":,"k-1\""", "line 1: ends within a string")]
    [InlineData("edn", """{:process 0 :type :invoke :f :read :key "\ud800"}""", "line 1: has a string with half a character")]
    [InlineData("edn", "start\n99999999999999999999 :invoke :read nil", "line 2: field 'process' is 99999999999999999999")]
    [InlineData("histories", """{"process":0,"type":"invoke","f":"read","f":"write"}""", "Duplicate property 'f'")]
    [InlineData("traces", """{"t":0,"n":"n1","e":"Start","why":"\udc00"}""", @"line 1: \udc00 is half a character")]
    [InlineData("scenarios", "steps:\n  - cut: { from: n4, to: [n1] majority.\n    say: n4 sees n2.\n", "not YAML")]
    [InlineData("scenarios", "steps:\n  - when: { leader: agreed }\n    :\n say: Three node", "cause: A key or a value is missing")]
    [InlineData("recordings", """{"\ud800":1}""", @"line 1, column 3: \ud800 is half a character")]
    [InlineData("answers", """{"send":[null]}""", "an element of send is null")]
    [InlineData("answers", """{"commit":-1}""", "commit is -1; it must be 0 or more")]
    [InlineData("answers", """{"src":"n0","dest":"\ud800","body":{}}""", "wrote a line that has an invalid value")]
    public async Task The_error_names_the_cause(string kind, string input, string error)
    {
        using InputReader reader = InputReader.All[kind]();

        Assert.Contains(error, await reader.FeedAsync(Encoding.UTF8.GetBytes(input)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_that_is_too_deep_for_JSON_is_rejected()
    {
        using InputReader reader = InputReader.All["edn"]();
        string input = $"{{:process 0 :type :invoke :f :write :value {new string('[', 70)}{new string(']', 70)}}}";

        Assert.Contains("more than 60 collections", await reader.FeedAsync(Encoding.UTF8.GetBytes(input)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_whose_nodes_reject_the_commands_of_its_clients_is_invalid()
    {
        using RecordingInputs reader = new();
        string run = Encoding.UTF8.GetString((await reader.SamplesAsync())[0])
            .Replace("\"MaxCommandBytes\": 1048576", "\"MaxCommandBytes\": 1", StringComparison.Ordinal);

        Assert.Contains("MaxCommandBytes is 1; it must be", await reader.FeedAsync(Encoding.UTF8.GetBytes(run)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_frame_whose_size_overflows_is_damage()
    {
        using LogInputs reader = new();
        byte[] log = (await reader.SamplesAsync())[0];
        BinaryPrimitives.WriteInt32LittleEndian(log.AsSpan(4), int.MaxValue);

        Assert.Contains("00000001.log", await reader.FeedAsync(log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Services_of_Maelstrom_do_not_answer_each_other()
    {
        using AnswerInputs reader = new();

        Assert.Null(await reader.FeedAsync("""{"src":"lin-tso","dest":"lin-kv","body":{"type":"read"}}"""u8.ToArray()));
    }
}
