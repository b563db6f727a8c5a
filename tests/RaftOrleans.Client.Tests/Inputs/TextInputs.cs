using System.Text;
using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Client.Tests;

/// <summary>Scenario files: shown, and run with a report if they are short.</summary>
internal sealed class ScenarioInputs : InputReader
{
    private const string Name = "short";

    private const string Short = """
        name: short
        title: A short run
        lesson: Nothing is lost.
        group: { nodes: 3, options: { electionTimeoutMin: 20ms, electionTimeoutMax: 40ms, heartbeatInterval: 10ms } }
        seed: 1
        workload: { clients: 1, keys: 2, think: 20ms, reads: 0.3 }
        steps:
          - when: { leader: agreed }
            say: "A node leads."
          - set: { key: "colour", value: { "name": "red", "parts": [1, 0.5] } }
          - mark: before
          - crash: leader
            as: L
          - expect: { leader: { not: L } }
          - partition: [[n1, n2], [n3]]
          - wait: 20ms
          - restart: L
          - expect: { elections: { since: before, atLeast: 1 } }
        expect:
          - safety: holds
          - history: linearizable
        """;

    /// <summary>A valid file may describe a run of hours.</summary>
    private static readonly TimeSpan RunTime = TimeSpan.FromSeconds(1);

    public override Task<IReadOnlyList<byte[]>> SamplesAsync()
    {
        string[] shipped = [.. ScenarioLibrary.Shipped.Files.Select(File.ReadAllText)];
        return Task.FromResult<IReadOnlyList<byte[]>>(Utf8([.. shipped, .. Enumerable.Repeat(Short, shipped.Length / 2)]));
    }

    public override async Task<string?> FeedAsync(byte[] input)
    {
        string file = Save("input.yaml", input);
        if (await RunAsync(new ScenarioCommands(), ["scenario", "show", file]) is { } error)
        {
            return error;
        }

        if (ScenarioFile.Load(file).Name == Name)
        {
            using CancellationTokenSource limit = new(RunTime);
            await RunAsync(new ScenarioCommands(), ["scenario", "run", file, "--on", "simulated", "--report", PathOf("")], limit.Token);
            CheckPictures();
        }

        return null;
    }
}

/// <summary>Traces: drawn in both formats, and checked.</summary>
internal sealed class TraceInputs : InputReader
{
    private const string Faults = """
        {"t":0,"n":"n1","e":"Start","term":0,"role":"Follower","vote":"-","len":0,"lt":0,"ci":0}
        {"t":0.1,"n":"-","e":"Network","why":"n1 | n2","faulty":true}
        {"t":0.2,"n":"n1","e":"Client","why":"SET x 1","peer":"n2","idx":1}
        {"t":0.3,"n":"n1","e":"Send","mtype":"IS","from":"n1","to":"n2","mt":1,"id":1,"llt":1,"lli":2,"bytes":0,"round":1}
        {"t":0.3,"n":"n2","e":"Dup","mtype":"IS","from":"n1","to":"n2","mt":1,"id":1,"llt":1,"lli":2,"bytes":0,"round":1}
        {"t":0.4,"n":"n2","e":"Pause"}
        {"t":0.5,"n":"n1","e":"Crash"}
        {"t":0.6,"n":"n1","e":"Violation","why":"two leaders"}
        """;

    public override async Task<IReadOnlyList<byte[]>> SamplesAsync() => Utf8(
        Faults, await File.ReadAllTextAsync(Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.Lab.Tests", "Reports", "Golden", "small.ndjson")));

    public override async Task<string?> FeedAsync(byte[] input)
    {
        string file = Save("input.ndjson", input);
        if (await RunAsync(new DiagramCommands(), ["diagram", file, "-o", PathOf("trace.svg")]) is { } error)
        {
            return error;
        }

        CheckPictures();
        Assert.Null(await RunAsync(new DiagramCommands(), ["diagram", file, "-o", PathOf("trace.mmd"), "--messages", "2", "--from", "0.1"]));
        TraceChecker.Check(TraceReader.Read(new StringReader(TextFile.Decode(input))));
        return null;
    }
}

/// <summary>Histories in JSON, or in the EDN and log formats of Jepsen: checked and drawn.</summary>
internal sealed class HistoryInputs(bool isEdn) : InputReader
{
    private const string Operations = """
        {"client":1,"f":"write","key":"x","value":1,"call":0,"ret":5,"type":"ok"}
        {"client":2,"f":"cas","key":"x","from":1,"value":{"a":[2.5,"b"]},"call":3,"ret":9,"type":"ok","out":true}
        {"client":1,"f":"read","key":"x","call":10,"ret":12,"type":"ok","out":1,"found":true}
        {"client":3,"f":"append","key":"y","value":"a","call":4,"type":"info"}
        {"client":2,"f":"read","key":"y","call":11,"ret":13,"type":"ok","out":["a"]}
        {"client":2,"f":"delete","key":"y","call":14,"ret":15,"type":"fail"}
        """;

    private const string JsonEvents = """
        {"process":0,"type":"invoke","f":"write","key":"x","value":{"a":1},"index":0}
        {"process":1,"type":"invoke","f":"read","key":"x","value":null,"index":1}
        {"process":0,"type":"ok","f":"write","key":"x","value":{"a":1},"index":2}
        {"process":1,"type":"ok","f":"read","key":"x","value":{"a":1},"index":3}
        """;

    private const string Edn = """
        ; independent keys
        [{:process 0, :type :invoke, :f :write, :value [1 #{2 "b"}]}
         {:process 1, :type :invoke, :f :cas, :value [1 [2 3/4]]}
         #_ {:process :nemesis, :type :info, :f :start}
         #jepsen.history.Op{:process 0, :type :ok, :f :write, :value [1 #{2 "b"}]}
         {:process 1, :type :info, :f :cas, :value [1 [2 3/4]], :error (\a \newline 1.5M)}
         {:process 2, :type :invoke, :f :read, :value [1 nil]}
         {:process 2, :type :ok, :f :read, :value [1 {[1] "\u00e9"}]}]
        """;

    private const string Appends = """
        {:process 0, :type :invoke, :f :append, :key "k", :value "ab"}
        {:process 0, :type :ok, :f :append, :key "k", :value "ab"}
        {:process 1, :type :invoke, :f :put, :key "k", :value "c"}
        {:process 0, :type :invoke, :f :get, :key "k", :value nil}
        {:process 0, :type :ok, :f :get, :key "k", :value "cab"}
        """;

    private const string Transactions = """
        {:process 0, :type :invoke, :f :txn, :value [[:w 1 2]]}
        {:process 0, :type :ok, :f :txn, :value [[:w 1 2]]}
        {:process 0, :type :invoke, :f :txn, :value [[:r 1 nil]]}
        {:process 0, :type :ok, :f :txn, :value [[:r 1 2]]}
        """;

    private const string Log = """
        INFO  jepsen.util - 0 :invoke :cas [nil 4]
        INFO  jepsen.util - 1 :invoke :read nil
        INFO  jepsen.util - 0 :ok :cas [nil 4]
        INFO  jepsen.util - 1 :ok :read 4
        """;

    public override Task<IReadOnlyList<byte[]>> SamplesAsync() => Task.FromResult<IReadOnlyList<byte[]>>(isEdn
        ? Utf8(Edn, Appends, Transactions, Log)
        : [.. Utf8(Operations, AsArray(Operations), JsonEvents, AsArray(JsonEvents)), Encoding.Unicode.GetBytes('\uFEFF' + Operations)]);

    public override async Task<string?> FeedAsync(byte[] input)
    {
        string? error = await RunAsync(new CheckCommands(), ["check", Save("input", input), "--html", PathOf("history.html"), "--timeout", "2"]);
        CheckPictures();
        return error;
    }

    private static string AsArray(string lines) => $"[{lines.ReplaceLineEndings(",\n")}]";
}
