using System.Text;

namespace RaftOrleans.Verification.Tests.Histories;

/// <summary>Histories of other tools, with calls and answers on separate lines.</summary>
public sealed class EventHistoryTests
{
    private const string Stale = """
        {:process 0, :type :invoke, :f :write, :value 1}
        {:process 0, :type :ok, :f :write, :value 1}
        {:process 0, :type :invoke, :f :write, :value 2}
        {:process 0, :type :ok, :f :write, :value 2}
        {:process 1, :type :invoke, :f :read, :value nil}
        {:process 1, :type :ok, :f :read, :value 1}
        """;

    /// <summary>The same operations in the notations of several tools: 2 is written, and read after a cas that found 1.</summary>
    public static TheoryData<string> Notations => new()
    {
        """
        {:type :invoke, :f :write, :value 1, :process 0, :time 5}
        {:type :ok, :f :write, :value 1, :process 0, :time 6}
        {:type :info, :f :start, :process :nemesis, :value nil}
        {:type :invoke, :f :cas, :value [1 2], :process 1, :time 7}
        {:type :ok, :f :cas, :value [1 2], :process 1, :time 8}
        {:type :invoke, :f :read, :value nil, :process 2}
        {:type :ok, :f :read, :value 2, :process 2}
        """,
        """
        ; A vector, with records and a comment.
        [#jepsen.history.Op{:index 0, :type :invoke, :f :write, :value 1, :process 0}
         #jepsen.history.Op{:index 1, :type :ok, :f :write, :value 1, :process 0} #_{:left "out"}
         {:index 2, :type :invoke, :f :cas, :value [1 2], :process 1},
         {:index 3, :type :ok, :f :cas, :value (1 2), :process 1, :error #{:none}}
         {:index 5, :type :ok, :f :read, :value 2, :process 2}
         {:index 4, :type :invoke, :f :read, :value nil, :process 2}]
        """,
        "INFO  jepsen.core - started\nINFO  jepsen.util - 0\t:invoke\t:write\t1\r\nINFO  jepsen.util - 0\t:ok\t:write\t1\r\n"
            + "2026-01-02 03:04:05 jepsen.util 1  :invoke  :cas  [1 2]\n1\t:ok\t:cas\t[1 2]\n2\t:invoke\t:read\tnil\n2\t:ok\t:read\t2\n",
        """
        [{"type":"invoke","f":"write","value":1,"process":0},{"type":"ok","f":"write","value":1,"process":0},
         {"type":"invoke","f":"cas","value":[1,2],"process":1},{"type":"ok","f":"cas","value":[1,2],"process":1},
         {"type":"invoke","f":"read","value":null,"process":2},{"type":"ok","f":"read","value":2,"process":2},]
        """,
        """
        {"type":"invoke","f":"write","value":1,"process":0}
        {"type":"ok","f":"write","value":1,"process":0}

        {"type":"invoke","f":"cas","value":[1,2],"process":1}
        {"type":"ok","f":"cas","value":[1,2],"process":1}
        {"type":"invoke","f":"read","value":null,"process":2}
        {"type":"ok","f":"read","value":2,"process":2}
        """,
        """
        {:process 0, :type :invoke, :f :txn, :value [[:w 7 1]]}
        {:process 0, :type :ok, :f :txn, :value [[:w 7 1]]}
        {:process 0, :type :invoke, :f :txn, :value [[:cas 7 [1 2]]]}
        {:process 0, :type :ok, :f :txn, :value [[:cas 7 [1 2]]]}
        {:process 0, :type :invoke, :f :txn, :value [[:r 7 nil]]}
        {:process 0, :type :ok, :f :txn, :value [[:r 7 2]]}
        """,
    };

    [Theory]
    [MemberData(nameof(Notations))]
    public void All_notations_give_the_same_history(string text)
    {
        using MemoryStream utf16 = new([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)]);
        foreach (OperationHistory history in (OperationHistory[])[HistoryText.Parse(text), HistoryReader.Read(utf16)])
        {
            Assert.Equal(
                [(OperationFunction.Write, null, "1", null), (OperationFunction.Cas, "1", "2", null), (OperationFunction.Read, null, null, "2")],
                history.Operations.Select(operation => (operation.Function, operation.From, operation.Value, operation.Output)));
            Assert.Equal(LinearizabilityVerdict.Linearizable, LinearizabilityChecker.Check(history).Verdict);
        }
    }

    [Fact]
    public void A_comment_that_looks_like_a_log_line_is_still_a_comment() =>
        Assert.Equal(3, HistoryText.Parse($"{Stale}\n; 7 :invoke :read nil\n").Operations.Count);

    [Fact]
    public void A_stale_read_is_found() => Assert.Equal(LinearizabilityVerdict.NotLinearizable, Judge(Stale));

    [Fact]
    public void A_failed_operation_never_happened_and_an_unanswered_one_may()
    {
        const string last = "\n{:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 9}";
        const string write = "{:process 0, :type :invoke, :f :write, :value 9}";

        Assert.Equal(LinearizabilityVerdict.Linearizable, Judge(write + last));
        Assert.Equal(LinearizabilityVerdict.Linearizable, Judge($"{write}\n{{:process 0, :type :info, :f :write, :value :timed-out}}{last}"));
        Assert.Equal(LinearizabilityVerdict.NotLinearizable, Judge($"{write}\n{{:process 0, :type :fail, :f :write, :value 9}}{last}"));
    }

    [Fact]
    public void Pairs_contain_keys_and_their_values()
    {
        OperationHistory history = HistoryText.Parse("""
            {:process 0, :type :invoke, :f :write, :value [7 [1 2]]}
            {:process 0, :type :ok, :f :write, :value [7 [1 2]]}
            {:process 1, :type :invoke, :f :read, :value ["7" nil]}
            {:process 1, :type :ok, :f :read, :value ["7" nil]}
            {:process 1, :type :invoke, :f :cas, :value [7 [3 4]]}
            {:process 1, :type :fail, :f :cas, :value [7 [3 4]], :error [:precondition-failed "current value is not 3"]}
            """);

        // 7 and "7" are two keys.
        Assert.Equal(["7", "\"7\"", "7"], history.Operations.Select(operation => operation.Key));
        Assert.Equal("[1,2]", history.Operations[0].Value);
        Assert.Equal(LinearizabilityVerdict.Linearizable, LinearizabilityChecker.Check(history).Verdict);
    }

    [Theory]
    [InlineData("x 0 0 yx 1 0 y", LinearizabilityVerdict.Linearizable)]
    [InlineData("x 1 0 yx 0 0 y", LinearizabilityVerdict.NotLinearizable)]
    [InlineData("x 0 0 y", LinearizabilityVerdict.NotLinearizable)]
    [InlineData("x 0 0 yx 1 0 yz", LinearizabilityVerdict.NotLinearizable)]
    [InlineData("", LinearizabilityVerdict.NotLinearizable)]
    public void Texts_with_appended_parts_are_checked(string read, LinearizabilityVerdict verdict) => Assert.Equal(verdict, Judge($$"""
        {:process 2, :type :invoke, :f :get, :key "a", :value nil}
        {:process 2, :type :ok, :f :get, :key "a", :value ""}
        {:process 0, :type :invoke, :f :put, :key "a", :value "x 0 0 y"}
        {:process 0, :type :ok, :f :put, :key "a", :value "x 0 0 y"}
        {:process 1, :type :invoke, :f :append, :key "a", :value "x 1 0 y"}
        {:process 1, :type :ok, :f :append, :key "a", :value "x 1 0 y"}
        {:process 0, :type :invoke, :f :get, :key "a", :value nil}
        {:process 0, :type :ok, :f :get, :key "a", :value "{{read}}"}
        """));

    [Theory]
    [InlineData("release", "acquire", LinearizabilityVerdict.Linearizable)]
    [InlineData("acquire", "acquire", LinearizabilityVerdict.NotLinearizable)]
    public void Only_one_client_holds_a_lock(string second, string third, LinearizabilityVerdict verdict) => Assert.Equal(verdict, Judge($$"""
        {:process 0, :type :invoke, :f :acquire} {:process 0, :type :ok, :f :acquire}
        {:process 0, :type :invoke, :f :{{second}}} {:process 0, :type :ok, :f :{{second}}}
        {:process 1, :type :invoke, :f :{{third}}} {:process 1, :type :ok, :f :{{third}}}
        """));

    [Theory]
    [InlineData("{:process 0, :type :invoke, :f :enqueue, :value 1}", "line 1: field 'f' is enqueue; expected: read, write, cas")]
    [InlineData("\n{:process 0, :type :ok, :f :read, :value 1}", "line 2: field 'process' is 0, which has not called")]
    [InlineData("{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}", "line 2: field 'process' is 0, which still waits")]
    [InlineData("{:process 0, :type :invoke, :f :cas, :value 1}", "field 'value' is not a pair")]
    [InlineData("{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 3]]}", "a transaction of several operations")]
    [InlineData("{:process 0, :type :invoke, :f :read, :value \"open}", "ends within a string (column 52)")]
    [InlineData("[{:process 0, :type :invoke, :f :read, :value nil}", "the list of events is not closed")]
    [InlineData("{:process 0, :f :read}", "field 'type' is missing")]
    public void An_unsupported_history_is_rejected_with_its_line(string text, string problem) =>
        Assert.Contains(problem, Assert.Throws<HistoryFormatException>(() => HistoryText.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void An_ambiguous_text_is_rejected()
    {
        string text = string.Join('\n', new[] { ("append", "a"), ("append", "b"), ("append", "ab") }.Select(static (item, i) =>
            $"{{:process {i}, :type :invoke, :f :{item.Item1}, :key 1, :value \"{item.Item2}\"}}"))
            + "\n{:process 9, :type :invoke, :f :get, :key 1}\n{:process 9, :type :ok, :f :get, :key 1, :value \"ab\"}";

        Assert.Contains("in more than one way", Assert.Throws<HistoryFormatException>(() => HistoryText.Parse(text)).Message, StringComparison.Ordinal);
    }

    private static LinearizabilityVerdict Judge(string text) => LinearizabilityChecker.Check(HistoryText.Parse(text)).Verdict;
}
