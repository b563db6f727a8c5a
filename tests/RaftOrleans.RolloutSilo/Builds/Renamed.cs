namespace RaftOrleans.RolloutSilo;

/// <summary>This build renames <c>Cents</c> to <see cref="Amount"/>, without an attribute that says so.</summary>
[GenerateSerializer]
public sealed class Ledger
{
    public const string Build = "Renamed";

    [Id(0)]
    public long Amount { get; set; }

    [Id(1)]
    public long Points { get; set; }

    public static Ledger Payment() => new() { Amount = 1, Points = 1 };

    public void Apply(Ledger payment) => (Amount, Points) = (Amount + payment.Amount, Points + payment.Points);

    public Receipt ToReceipt() => new(Build, Amount, Points);
}
