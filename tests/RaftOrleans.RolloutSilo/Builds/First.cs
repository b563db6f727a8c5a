namespace RaftOrleans.RolloutSilo;

/// <summary>The state of an account, and the event of a journal.</summary>
[GenerateSerializer]
public sealed class Ledger
{
    public const string Build = "First";

    [Id(0)]
    public long Cents { get; set; }

    public static Ledger Payment() => new() { Cents = 1 };

    public void Apply(Ledger payment) => Cents += payment.Cents;

    public Receipt ToReceipt() => new(Build, Cents, Points: null);
}
