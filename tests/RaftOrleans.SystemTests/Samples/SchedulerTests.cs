using System.Text.Json;

namespace RaftOrleans.SystemTests.Samples;

/// <summary>The sample with a leader service and shared configuration.</summary>
[Tier(Tier.Long)]
public sealed class SchedulerTests
{
    [Fact]
    public async Task The_leader_reports_and_the_interval_changes_while_it_runs()
    {
        string directory = Directory.CreateTempSubdirectory("scheduler-").FullName;
        await using (TestProcess sample = await Programs.StartSampleAsync(
            "Scheduler", directory, $"--Raft:Port={TestPorts.Take(1)[0]}", "--Raft:GatewayPort=0", "--Raft:Name=one", "--Raft:Data=data",
            "--Reporter:Every=00:00:00.100"))
        {
            await UntilAsync(static entries => entries.Length >= 2);
            await sample.SendAsync(HttpMethod.Put, "/every/1000");

            // The journal holds ten reports; with the new interval they cease, so the last two looks are equal.
            JsonElement[] last = [];
            await UntilAsync(entries =>
            {
                bool hasCeased = last.Length > 0 && entries[^1].GetRawText() == last[^1].GetRawText();
                last = entries;
                return hasCeased;
            });
            Assert.All(last, static entry => Assert.Equal("one", entry.GetProperty("silo").GetString()));

            async Task UntilAsync(Func<JsonElement[], bool> condition)
            {
                using CancellationTokenSource late = new(TestProcess.Deadline);
                while (!condition([.. (await sample.SendAsync(HttpMethod.Get, "/")).EnumerateArray()]))
                {
                    await Task.Delay(200, late.Token);
                }
            }
        }

        Directory.Delete(directory, recursive: true);
    }
}
