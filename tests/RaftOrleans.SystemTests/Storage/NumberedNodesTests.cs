using System.Text.Json;

namespace RaftOrleans.SystemTests.Storage;

[Tier(Tier.Long)]
public sealed class NumberedNodesTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("silo-numbered-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public async Task A_group_on_files_keeps_its_numbered_nodes_after_a_restart_without_the_setting()
    {
        await using (TestProcess first = Start(isNumbered: true))
        {
            await first.ReadyAsync();
        }

        await using TestProcess second = Start(isNumbered: false);
        await second.ReadyAsync();

        Assert.Equal(1, (await second.GetAsync("/api/nodes/1/status")).GetProperty("node_id").GetInt32());
        Assert.Contains("default names its nodes 1, 2, 3", second.Output, StringComparison.Ordinal);
    }

    private TestProcess Start(bool isNumbered) => Programs.StartFree(file: JsonSerializer.Serialize(new
    {
        Storage = new { Provider = "File", Path = _data },
        Groups = new[] { new { Nodes = 1, NumberedNodes = isNumbered } },
    }));
}
