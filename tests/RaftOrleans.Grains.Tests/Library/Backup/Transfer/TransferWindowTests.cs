namespace RaftOrleans.Grains.Tests.Transfer;

public sealed class TransferWindowTests
{
    [Theory]
    [InlineData(1, 512)]
    [InlineData(1 << 20, 8)]
    [InlineData(16 << 20, 1)]
    public async Task Records_in_flight_are_limited_by_number_and_by_bytes(int bytes, int inFlight)
    {
        TaskCompletionSource<TransferOutcome> answer = new();
        TransferTally tally = new(null);
        int started = 0;

        Task run = new TransferWindow(512, tally, CancellationToken.None).RunAsync(Enumerable.Repeat("record", 600), _ => bytes, _ =>
        {
            started++;
            return answer.Task;
        });

        Assert.Equal(inFlight, started);
        answer.SetResult(TransferOutcome.Written);
        await run;
        Assert.Equal(600, tally.Summary.Written);
    }
}
