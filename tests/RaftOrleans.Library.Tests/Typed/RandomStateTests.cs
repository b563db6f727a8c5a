using System.Reflection;
using System.Text;
using Xunit.Abstractions;

namespace RaftOrleans.Library.Tests.Typed;

public sealed record Change(int Seed) : ICommand<bool>;

public sealed class RandomState<TFirst, TSecond> : IApply<Change, bool>
{
    public TFirst? First { get; set; }

    public TSecond? Second { get; private set; }

    public List<TFirst> More { get; } = [];

    public bool Apply(Change command, long index)
    {
        Random random = new(command.Seed);
        List<object> objects = new Observer(this).Mutable;
        MemberPool pool = new(random, objects);
        switch (random.Next(6))
        {
            case 0: First = pool.Create<TFirst>(); break;
            case 1: Second = pool.Create<TSecond>(); break;
            default: pool.Change(objects[random.Next(objects.Count)]); break;
        }

        return true;
    }
}

[Tier(Tier.Gate)]
public sealed class RandomStateTests(ITestOutputHelper output)
{
    private const int Commands = 25;

    private enum Fate { Kept, RefusedByType, RefusedAtCommand }

    [Fact]
    public void A_state_is_refused_or_behaves_the_same_with_and_without_a_snapshot_at_any_point()
    {
        Assert.InRange(MemberPool.Count, 40, int.MaxValue);
        int seeds = LongTests.Count(25, 200, 2_000);
        Dictionary<Fate, int> fates = Enumerable.Range(LongTests.Seed, seeds).CountBy(Run).ToDictionary();

        output.WriteLine($"{MemberPool.Count} types of members: {string.Join(", ", fates)}");
        Assert.InRange(fates[Fate.Kept], seeds * 3 / 4, seeds);
        Assert.InRange(fates[Fate.RefusedByType], 1, seeds);
        Assert.InRange(fates[Fate.RefusedAtCommand], 1, seeds);
    }

    [Fact]
    [Tier(Tier.Long)]
    public void So_are_the_states_of_further_seeds() => Assert.Contains(Fate.Kept, Array.ConvertAll(LongTests.Seeds(25, 200, 2_000), Run));

    private static Fate Run(int seed)
    {
        Random random = new(seed);
        Type[] members = [MemberPool.DrawType(random, 3), MemberPool.DrawType(random, 2)];
        try
        {
            return (Fate)typeof(RandomStateTests).GetMethod(nameof(Compare), BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(members)
                .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [random], null)!;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"seed {seed}, {members[0]} and {members[1]}: {failure.Message}", failure);
        }
    }

    /// <summary>The plain object never meets the library. One node restarts after every command, one at random, and one never.</summary>
    private static Fate Compare<TFirst, TSecond>(Random random)
    {
        if (TypedModel<Named<TFirst, TSecond>>.Instance.Errors.Count > 0)
        {
            // Only these types of the pool give a reason for that.
            Assert.Matches("Random\\b|HashSet|Func", $"{typeof(TFirst)} {typeof(TSecond)}");
            return Fate.RefusedByType;
        }

        Fate fate = Fate.Kept;
        RandomState<TFirst, TSecond> plain = new();
        Node<Named<TFirst, TSecond>>[] nodes = [new(), new(), new()];
        for (int step = 0; step < Commands; step++)
        {
            Change command = new(random.Next());
            string? refusal = Assert.Single(nodes.Select(node => Record.Exception(() => node.Send(command))?.Message).Distinct());
            if (refusal is null)
            {
                plain.Apply(command, 0);
            }
            else
            {
                Assert.Matches("^Change was refused and has changed nothing, because after it .*(lazy sequence|is a (Random|HashSet|Func)|comparer that other nodes cannot create)", refusal);
                fate = Fate.RefusedAtCommand;
            }

            byte[] snapshot = nodes[0].Snapshot();
            nodes[0].Restore(snapshot);
            _ = random.Next(5) == 0 ? nodes[1].Restart() : null;
            string expected = new Observer(plain).ToString();
            foreach (Node<Named<TFirst, TSecond>> node in nodes)
            {
                Assert.Equal(expected, new Observer(node.State.Inner).ToString());
                Assert.Equal(Encoding.UTF8.GetString(snapshot), Encoding.UTF8.GetString(node.Snapshot()));
                Assert.Equal(nodes[0].Parts(), node.Parts());
            }
        }

        Travel(plain.First);
        return fate;
    }

    /// <summary>As a command, the value needs only words that its version lists. Otherwise old and new nodes would judge it differently.</summary>
    private static void Travel<T>(T value)
    {
        TypedModel<Receiver<T>> model = TypedModel<Receiver<T>>.Instance;
        if (Record.Exception(() => model.ToJson(new Carry<T>(value))) is { } refusal)
        {
            Assert.Matches("is a (Random|Func)|comparer that other nodes cannot create", Assert.IsType<ArgumentException>(refusal).Message);
            return;
        }

        ValueReader reader = new(model.Values.Messages, model.ToJson(new Carry<T>(value))) { UsedWords = [] };
        reader.ReadRoot(model.Values.Messages.Of(typeof(Carry<T>)));
        Assert.Subset(model.KnownWords.ToHashSet(), TypedModel<Receiver<T>>.Qualify("Carry", reader.UsedWords).ToHashSet());
    }

    [Orleans.Alias("Carry")]
    private sealed record Carry<T>(T Value) : ICommand<bool>;

    private sealed class Receiver<T> : IApply<Carry<T>, bool>
    {
        public bool Apply(Carry<T> command, long index) => true;
    }

    /// <summary>A generic class needs an alias to be a state.</summary>
    [Orleans.Alias("RandomState")]
    private sealed class Named<TFirst, TSecond> : IApply<Change, bool>
    {
        public RandomState<TFirst, TSecond> Inner { get; } = new();

        public bool Apply(Change command, long index) => Inner.Apply(command, index);
    }
}
