using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains.Tests.StateFormats;

public interface IAccount
{
    long Balance { get; }

    void Pay(long amount);
}

/// <summary>Every serializer stores all of it.</summary>
[GenerateSerializer]
[Alias(nameof(OpenAccount))]
public sealed class OpenAccount : IAccount
{
    [Id(0)]
    public long Balance { get; set; }

    public void Pay(long amount) => Balance += amount;
}

/// <summary>The next build of <see cref="OpenAccount"/>, with a further member and a cache.</summary>
[GenerateSerializer]
[Alias(nameof(GrownAccount))]
[SuppressMessage("Usage", "ORLEANS0004", Justification = "Applications leave a cache without an attribute.")]
public sealed class GrownAccount : IAccount
{
    private long _lastPayment;

    [Id(0)]
    public long Balance { get; set; }

    [Id(1)]
    public List<long> Payments { get; set; } = [];

    public void Pay(long amount)
    {
        _lastPayment = amount;
        Balance += _lastPayment;
        Payments.Add(amount);
    }
}

/// <summary>The next build of <see cref="OpenAccount"/>, which has renamed its member.</summary>
[GenerateSerializer]
[Alias(nameof(RenamedAccount))]
public sealed class RenamedAccount : IAccount
{
    [Id(0)]
    public long Credit { get; set; }

    long IAccount.Balance => Credit;

    public void Pay(long amount) => Credit += amount;
}

/// <summary>Orleans' default serializer writes its balance, and cannot set it.</summary>
[GenerateSerializer]
[Alias(nameof(GuardedAccount))]
public sealed class GuardedAccount : IAccount
{
    [Id(0)]
    [JsonInclude]
    public long Balance { get; private set; }

    public void Pay(long amount) => Balance += amount;
}

/// <summary>The next build of <see cref="GuardedAccount"/>. Its new property throws for a new instance.</summary>
[GenerateSerializer]
[Alias(nameof(ComputingAccount))]
public sealed class ComputingAccount : IAccount
{
    [Id(0)]
    [JsonInclude]
    public long Balance { get; private set; }

    [JsonIgnore]
    public long Share => 1_000 / Balance;

    public void Pay(long amount) => Balance += amount;
}

/// <summary>Only Orleans' binary serializer stores its balance.</summary>
[GenerateSerializer]
[Alias(nameof(HiddenAccount))]
public sealed class HiddenAccount : IAccount
{
    [Id(0)]
    private long _balance;

    public long Balance => _balance;

    public void Pay(long amount) => _balance += amount;
}
