namespace RaftOrleans.SystemTests.Rollouts;

/// <summary>The sums of an account after a payment. Each payment adds a cent, and a point if its build has points.</summary>
internal sealed record Receipt(string Build, long Cents, long? Points);

/// <summary>Checks each receipt of one account against what was acknowledged before its call began. Thread-safe.</summary>
internal sealed class AccountHistory(string path)
{
    private readonly Lock _lock = new();
    private readonly HashSet<long> _cents = [];
    private readonly HashSet<long> _points = [];
    private readonly List<string> _violations = [];
    private int _calls;

    public string Path => path;

    public int Calls => Volatile.Read(ref _calls);

    /// <summary>The number of the latest call that has a receipt.</summary>
    public int LastPaid { get; private set; }

    public (int Call, string Message) LastFailure { get; private set; } = (0, "");

    public (int Cents, int Points) Acknowledged => Locked(() => (_cents.Count, _points.Count));

    public string[] Violations => Locked(_violations.ToArray);

    public Call Begin() => Locked(() => new Call(++_calls, _cents.DefaultIfEmpty().Max(), _points.DefaultIfEmpty().Max()));

    public void Acknowledge(Call call, Receipt receipt)
    {
        lock (_lock)
        {
            LastPaid = Math.Max(LastPaid, call.Number);
            Require(receipt.Build != "Renamed", "the renaming build has answered");
            Require(receipt.Cents > call.Cents, $"{call.Cents} cents were acknowledged before");
            Require(_cents.Add(receipt.Cents), "another payment has the same cents");
            Require(receipt.Cents <= _calls, $"only {_calls} payments were sent");
            if (receipt.Points is { } points)
            {
                Require(points > call.Points, $"{call.Points} points were acknowledged before");
                Require(_points.Add(points), "another payment has the same points");
                Require(points <= receipt.Cents, "it has more points than payments");
            }
        }

        void Require(bool holds, string objection)
        {
            if (!holds)
            {
                _violations.Add($"{path} answers {receipt}, but {objection}");
            }
        }
    }

    public void Fail(Call call, string message) => Locked(() => LastFailure = (call.Number, message));

    private T Locked<T>(Func<T> action)
    {
        lock (_lock)
        {
            return action();
        }
    }

    /// <summary>A call, with the highest sums that were acknowledged when it began.</summary>
    internal sealed record Call(int Number, long Cents, long Points);
}
