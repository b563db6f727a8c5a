using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Grains.Tests.Typed;

/// <summary>Sells a seat once.</summary>
public sealed record Reserve(string Seat, string Customer) : ICommand<Reserved>;

/// <summary>Gives a seat back. It was called "Free" in an earlier version.</summary>
[Alias("Free")]
public sealed record Return(string Seat) : ICommand<bool>;

public sealed record Reserved(bool IsNew, Sale Sale);

public sealed record Sale(string Customer, long Ticket);

public sealed record WhatIsSold : IQuery<IReadOnlyDictionary<string, Sale>>;

public sealed record Find(string Seat) : IQuery<Sale?>;

/// <summary>The state of the tests: collections with a comparer, a private setter, something that is there from the beginning.</summary>
[SuppressMessage("Performance", "CA1822", Justification = "Handlers belong to the state.")]
public sealed class Hall : IApply<Reserve, Reserved>, IApply<Return, bool>, IAnswer<WhatIsSold, IReadOnlyDictionary<string, Sale>>, IAnswer<Find, Sale?>
{
    public SortedDictionary<string, Sale> Sold { get; } = new(StringComparer.OrdinalIgnoreCase);

    public SortedSet<string> Free { get; init; } = new(StringComparer.OrdinalIgnoreCase) { "A1", "A2", "B1" };

    public int Returned { get; private set; }

    public int Count => Sold.Count;

    public Reserved Apply(Reserve command, long index)
    {
        if (Sold.TryGetValue(command.Seat, out Sale? sale))
        {
            return new Reserved(false, sale);
        }

        if (!Free.Remove(command.Seat))
        {
            throw new InvalidOperationException($"there is no seat {command.Seat}");
        }

        return new Reserved(true, Sold[command.Seat] = new Sale(command.Customer, index));
    }

    public bool Apply(Return command, long index)
    {
        bool wasSold = Sold.Remove(command.Seat) && Free.Add(command.Seat);
        Returned += wasSold ? 1 : 0;
        return wasSold;
    }

    public IReadOnlyDictionary<string, Sale> Answer(WhatIsSold query) => Sold;

    public Sale? Answer(Find query) => Sold.GetValueOrDefault(query.Seat);
}
