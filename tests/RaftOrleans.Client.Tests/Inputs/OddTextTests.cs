using System.Text;
using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Storage;

namespace RaftOrleans.Client.Tests;

/// <summary>Every printer and picture takes any valid key and value.</summary>
[Tier(Tier.Gate)]
public sealed class OddTextTests : IDisposable
{
    /// <summary>Characters that mean something to a terminal, to markup, to XML or to code that measures or cuts text.</summary>
    private static readonly string[] Pieces =
    [
        "\uffff", "\ufffe", "\0", "\u001b[2J", "\u009b", "\u0085", "\u2028", "\r\n", "\t", " ", "\u202e", "\u200d", "\u0301", "\ufeff", "\U0010ffff",
        "😀", "漢", "[red]", "[/]", "]]>", "<b>&amp;", "\"", "'", "\\", "{0}", "%%", "#;", " id=\"a\"", "/", "%2F", "x",
    ];

    private readonly TemporaryDirectory _directory = new();

    /// <summary>All pieces at once, long texts that are cut inside a character at either parity, and seeded mixtures.</summary>
    private static string[] Texts { get; } =
    [
        "\uffff",
        string.Concat(Pieces),
        string.Concat(Enumerable.Repeat("😀", 120)),
        "x" + string.Concat(Enumerable.Repeat("😀", 120)),
        .. Enumerable.Range(1, LongTests.Count(2, 8, 30)).Select(seed => new Mutator(seed))
            .Select(random => string.Concat(Enumerable.Range(0, 12).Select(_ => random.Pick(Pieces)))),
    ];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_commands_of_a_server_print_them()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 1);
        string url = host.Options.Url!;

        foreach (string text in Texts)
        {
            (await Raft.RunAsync(new RunOptions(url), "set", text, Json(text), "--timeout", "60s")).Succeeds();
        }

        // The key of a get is part of a path, and neither a path nor a command line can hold NUL.
        string key = Texts[1].Replace("\0", "", StringComparison.Ordinal);
        await PrintAsync(url, 1, "get", key);
        await PrintAsync(url, 0, "set", key, Json(Texts[1]));
        Assert.Equal(Texts[1], JsonSerializer.Deserialize<string>(await PrintAsync(url, 0, "get", key)));
        await PrintAsync(url, 1, "cas", Texts[1], "1", "2");
        string recording = PathOf("recording.json");
        string[][] commands =
        [
            ["state"], ["log"], ["log", "n1"], ["events"], ["events", "--all"], ["log", "--export", _directory.Path],
            ["record", "save", recording], ["record", "show", recording], ["open", recording, "--do", "log n1", "--do", "events", "--do", "pending"],
        ];
        foreach (string[] command in commands)
        {
            await PrintAsync(url, 0, command);
        }
    }

    [Fact]
    public async Task A_data_directory_prints_them()
    {
        using (WriteAheadLog log = WriteAheadLog.Open(_directory.Path, new WriteAheadLogOptions { Fsync = FsyncPolicy.Never }))
        {
            FileNodeStorage disk = new(log, "default/n1");
            await disk.OpenAsync();
            LogEntry[] entries = [.. Texts.Select((text, i) => new LogEntry(i + 1, 1, default, EntryKind.Command, KeyValueCommand.Set(text, Json(text))))];
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, new HardState(1, NodeId.Of(1)), 0, [entries]));
            await disk.WriteAsync(batch);
        }

        await PrintAsync(null, 0, "log", "n1", "--dir", _directory.Path, "--count", "100");
    }

    [Fact]
    public async Task A_scenario_prints_and_draws_them()
    {
        IEnumerable<string> steps = Texts.Select(Yaml).Select(text => $$"""
              - set: { key: {{text}}, value: {{text}} }
                say: {{text}}

            """);
        string odd = Yaml(Texts[1]);
        await File.WriteAllTextAsync(
            PathOf("odd.yaml"),
            $"name: odd\ntitle: {odd}\nlesson: {odd}\nsteps:\n  - when: {{ leader: agreed }}\n{string.Concat(steps)}expect:\n  - history: linearizable\n");
        string trace = PathOf("odd.ndjson");

        await PrintAsync(null, 0, "scenario", "show", PathOf("odd.yaml"));
        await PrintAsync(null, 0, "scenario", "run", PathOf("odd.yaml"), "--report", _directory.Path, "--trace", trace);
        await PrintAsync(null, 0, "diagram", trace, "-o", PathOf("odd.svg"));
        await PrintAsync(null, 0, "diagram", trace);
        string mermaid = await PrintAsync(null, 0, "diagram", trace, "--format", "mermaid");

        InputReader.CheckXml(await File.ReadAllTextAsync(PathOf("odd.svg")));
        InputReader.CheckXml(await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_directory.Path, "*.html"))));
        Assert.All(mermaid.TrimEnd().ReplaceLineEndings("\n").Split('\n').Skip(1), line => Assert.Matches("^  (participant|Note|n[1-3]-|%% )", line));
    }

    [Fact]
    public async Task A_history_that_is_not_linearizable_prints_and_draws_them()
    {
        foreach (string text in Texts)
        {
            await File.WriteAllTextAsync(PathOf("history"), $$"""
                {"client":1,"f":"write","key":{{Json(text)}},"value":{{Json(text)}},"call":0,"ret":1,"type":"ok"}
                {"client":1,"f":"read","key":{{Json(text)}},"call":2,"ret":3,"type":"ok","out":[{{Json(text)}}]}
                """);

            await PrintAsync(null, 1, "check", PathOf("history"), "--html", PathOf("history.html"));

            InputReader.CheckXml(await File.ReadAllTextAsync(PathOf("history.html")));
        }
    }

    /// <summary>Runs a command as JSON, on a narrow and a usual terminal, and into a pipe. Returns what the pipe gets.</summary>
    private static async Task<string> PrintAsync(string? url, int exitCode, params string[] command)
    {
        RunOptions pipe = new(url) { Variables = new Dictionary<string, string> { ["TERM"] = "dumb" } };
        Assert.NotEqual(JsonValueKind.Undefined, (await Raft.RunAsync(pipe, [.. command, "--json"])).EndsWith(exitCode).Json.ValueKind);
        string printed = "";
        foreach (RunOptions options in (RunOptions[])[pipe with { IsTerminal = true, Width = 20 }, pipe with { IsTerminal = true }, pipe])
        {
            // Code that wraps wide characters can loop for ever.
            Raft run = (await Task.Run(() => Raft.RunAsync(options, command)).WaitAsync(TimeSpan.FromSeconds(45))).EndsWith(exitCode);
            printed = run.Out;
            string all = run.Out + run.Error;
            Assert.True(all == Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(all)), $"{command[0]} prints half a character:\n{all}");
            Assert.False(all.Any(static c => char.IsControl(c) && c is not ('\r' or '\n' or '\t')), $"{command[0]} prints a control character:\n{all}");
        }

        return printed;
    }

    private static string Json(string text) => JsonSerializer.Serialize(text);

    private static string Yaml(string text) => $"\"{string.Concat(text.EnumerateRunes().Select(static rune => $"\\U{rune.Value:x8}"))}\"";

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
