namespace RaftOrleans.Editable;

// None of the stored or sent classes is sealed, as in most applications.
public record Pay(int Amount) : ICommand<long>;

public record Total : IQuery<long>;

public class Till : IApply<Pay, long>, IAnswer<Total, long>
{
    public long Sum { get; set; }

    public long Apply(Pay command, long index) => Sum += command.Amount;

    public long Answer(Total query) => Sum;
}

[GenerateSerializer]
public record Item(string Name, decimal Price);

[GenerateSerializer]
public class Cart
{
    [Id(0)]
    public Dictionary<int, Item> Items { get; set; } = [];
}

/// <summary>Its key is the number of its items.</summary>
public interface ICartGrain : IGrainWithIntegerKey
{
    Task Save();
}

public class CartGrain : Grain<Cart>, ICartGrain
{
    public Task Save()
    {
        while (State.Items.Count < this.GetPrimaryKeyLong())
        {
            State.Items.Add(State.Items.Count, new Item($"item {State.Items.Count}", 9.99m));
        }

        return WriteStateAsync();
    }
}
