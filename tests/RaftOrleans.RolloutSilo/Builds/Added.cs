namespace RaftOrleans.RolloutSilo;

/// <summary>This build adds <see cref="Points"/>.</summary>
[GenerateSerializer]
public sealed class Ledger
{
    public const string Build = "Added";

    [Id(0)]
    public long Cents { get; set; }

    [Id(1)]
    public long Points { get; set; }

    public static Ledger Payment() => new() { Cents = 1, Points = 1 };

    public void Apply(Ledger payment) => (Cents, Points) = (Cents + payment.Cents, Points + payment.Points);

    public Receipt ToReceipt() => new(Build, Cents, Points);
}
