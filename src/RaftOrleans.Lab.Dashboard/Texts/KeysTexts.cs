namespace RaftOrleans.Lab.Dashboard;

internal static class KeysTexts
{
    public const string Title = "Data";
    public const string Operations = "Read and write";
    public const string State = "What every member holds";
    public const string Key = "Key";
    public const string Value = "Value";
    public const string ValueHint = "JSON or text";
    public const string Expected = "Only if it is";
    public const string ExpectedHint = "empty: no such key";
    public const string Consistency = "The answer is";
    public const string Via = "Ask";
    public const string Leader = "the leader";
    public const string MaxAge = "Not older than, ms";
    public const string MinIndex = "Not before index";
    public const string Session = "In session";
    public const string NoSession = "none";
    public const string Sequence = "as number";
    public const string SequenceHint =
        "Empty for the next number. A write that reuses a number counts as a retry, so it is applied only once";
    public const string Answers = "Answers";
    public const string NoAnswers = "Answers appear here.";
    public const string Sessions = "Client sessions";
    public const string SessionsHint = "Within a session, a write is applied only once, no matter how often it is sent.";
    public const string Lifetime = "Idle timeout, s";
    public const string Open = "Open a session";
    public const string Keep = "Keep alive";
    public const string Close = "Close";
    public const string Next = "next number";
    public const string Still = "time is stopped or slow, so the answer will arrive once enough time has passed";
    public const string NobodyTells = "No node is running, so there is nothing to show. The data is still on their disks.";
    public const string Empty = "Nothing is stored yet.";
    public const string HasMore = "Only part of the data is shown.";
    public const string Differs = "nodes differ";
    public const string NoSuchKey = "–";
    public const string Applied = "applied";
    public const string Use = "Use this key";
    public const string Call = "Call";
    public const string Ask = "Ask";
    public const string Words = "Command or query";
    public const string WordsHint = "This state machine accepts these commands:";
    public const string NoWords = "This state machine has no text commands.";

    public static string TooLong(int chars) => $"the value has more than {chars:#,0} characters, which is the limit on this page";

    internal static string Retry(long number, string answer) =>
        $"this is a retry, because number {number} was sent before; the first write with that number counts: {answer}";

    public static string Name(OperationFunction function) => function switch
    {
        OperationFunction.Read => "Get",
        OperationFunction.Write => "Set",
        OperationFunction.Delete => "Delete",
        OperationFunction.Append => "Append",
        _ => "Compare and set",
    };

    public static string Name(ReadConsistency consistency) => consistency switch
    {
        ReadConsistency.Linearizable => "the latest (linearizable)",
        ReadConsistency.Lease => "the latest, by lease",
        ReadConsistency.Bounded => "of bounded age",
        ReadConsistency.Session => "not before an index",
        _ => "whatever the node has (stale)",
    };
}
