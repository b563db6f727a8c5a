namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class SecondSittingTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("second-sitting-");

    [UnixFact]
    public async Task A_host_starts_with_its_partition_and_a_returning_browser_is_no_failure()
    {
        using HttpClient browser = new();
        await using (TestProcess first = Programs.StartFree($"--data {_data}"))
        {
            string url = await first.ReadyAsync();
            await browser.GetStringAsync(new Uri(url));
            await TestProcess.SucceedAsync(Programs.Command("RaftOrleans.Client", $"partition n1 n2 n3 --server {url}"));
        }

        await using TestProcess second = Programs.StartFree($"--data {_data}");
        string again = await second.ReadyAsync();
        await browser.GetStringAsync(new Uri(again));

        Assert.Matches(@"no leader and the fault 'partition n1 \| n2 \| n3'.*raft heal", second.Output);
        await TestProcess.SucceedAsync(Programs.Command("RaftOrleans.Client", $"heal --server {again}"));
        await TestProcess.SucceedAsync(Programs.Command("RaftOrleans.Client", $"set x 1 --server {again}"));
        second.AssertNoErrors();
    }

    [UnixFact]
    public async Task A_closed_pipe_ends_the_console_quietly()
    {
        await using TestProcess host = Programs.StartSimulated();
        string[] raft = Programs.Command("RaftOrleans.Client", $"--server {await host.ReadyAsync()}");

        foreach (string line in (string[])["\"$@\" events --follow | head -1", "yes status 2>/dev/null | \"$@\" | head -1"])
        {
            Assert.Single((await TestProcess.SucceedAsync(["sh", "-c", line, "sh", .. raft])).Trim().Split('\n'));
        }
    }

    [UnixFact]
    public async Task A_script_does_not_replace_itself()
    {
        await using TestProcess host = Programs.StartSimulated();
        string[] raft = Programs.Command("RaftOrleans.Client", $"--server {await host.ReadyAsync()}");
        await File.WriteAllTextAsync(Path.Combine(_data.FullName, "script"), "crash n1\nscenario save script --force");

        (_, string printed) = await TestProcess.RunAsync(["sh", "-c", "\"$@\" < script", "sh", .. raft], _data.FullName);

        Assert.Contains("is the running script", printed, StringComparison.Ordinal);
    }

    public void Dispose() => _data.Delete(recursive: true);
}
