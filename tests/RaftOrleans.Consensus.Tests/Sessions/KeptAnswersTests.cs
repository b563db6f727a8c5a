namespace RaftOrleans.Consensus.Tests.Sessions;

[Tier(Tier.Gate)]
public class KeptAnswersTests
{
    [Fact]
    public void They_behave_like_a_sorted_dictionary()
    {
        Random random = new(1);
        KeptAnswers kept = new();
        SortedDictionary<long, ReadOnlyMemory<byte>> model = [];
        for (int step = 0; step < 5_000; step++)
        {
            long sequence = (step / 10) + random.Next(30);
            Assert.Equal((model.TryGetValue(sequence, out ReadOnlyMemory<byte> before), before), (kept.TryGetValue(sequence, out ReadOnlyMemory<byte> found), found));
            if (random.Next(3) == 0 && model.Remove(model.Keys.FirstOrDefault()))
            {
                kept.RemoveFirst();
            }
            else
            {
                Assert.Equal(before, kept.Set(sequence, model[sequence] = new byte[1]));
            }

            Assert.Equal(model.Select(static one => new KeptAnswers.Kept(one.Key, one.Value)), kept.InOrder.ToArray());
        }
    }
}
