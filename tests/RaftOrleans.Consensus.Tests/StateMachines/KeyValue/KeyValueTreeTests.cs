using System.Text;

namespace RaftOrleans.Consensus.Tests.StateMachines.KeyValue;

/// <summary>The tree of the keys against a sorted dictionary, with views taken in between.</summary>
public class KeyValueTreeTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(1, 50)]
    [InlineData(2, 3_000)]
    [InlineData(3, 20_000)]
    public void The_tree_behaves_like_a_sorted_dictionary_and_views_never_change(ulong seed, int keys)
    {
        DeterministicRandom random = new(seed);
        SortedDictionary<string, string> model = new(StringComparer.Ordinal);
        KeyValueItems tree = new();
        List<(KeyValueTreeView<KeyValueItem> View, string[] Expected)> views = [];
        for (int i = 0; i < 60_000; i++)
        {
            // In some phases the tree mostly grows, in others it shrinks to almost nothing.
            string key = $"{random.NextInt32(keys):x}";
            if (random.NextInt32(10) < (i / 15_000 % 2 == 0 ? 8 : 1))
            {
                string value = new('v', 1 + random.NextInt32(100));
                tree.Set(Bytes(key), Bytes(value));
                model[key] = value;
            }
            else
            {
                Assert.Equal(model.Remove(key), tree.Remove(Bytes(key)));
            }

            if (i % 6_000 == 0)
            {
                views.Add((tree.Freeze(), Texts(model)));
            }
            else if (i % 25_000 == 0)
            {
                tree = new KeyValueItems(tree.Freeze());
            }
        }

        views.Add((tree.Freeze(), Texts(model)));
        Assert.All(views, taken =>
        {
            Assert.Equal(taken.Expected, Texts(taken.View));
            Assert.Equal(taken.Expected.Length, taken.View.Count);
        });
        Assert.All(model.Keys.Take(1_000), key => Assert.Equal(model[key], Encoding.UTF8.GetString(tree.Find(Bytes(key)).Value.Span)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(65)]
    [InlineData(5_000)]
    public void A_restored_tree_behaves_like_one_that_grew(int count)
    {
        KeyValueTreeBuilder<KeyValueItem> builder = new();
        KeyValueItems grown = new();
        for (int i = 0; i < count; i++)
        {
            builder.Add(Bytes($"{i:D5}"), Bytes($"{i}"));
            grown.Set(Bytes($"{i:D5}"), Bytes($"{i}"));
        }

        KeyValueTreeView<KeyValueItem> view = builder.Build();
        KeyValueItems built = new KeyValueItems(view);
        Assert.Equal((grown.Count, grown.Bytes), (built.Count, built.Bytes));
        string[] before = Texts(view);
        for (int i = 0; i < 5_000; i += 3)
        {
            built.Set(Bytes($"{i:D5}x"), "new"u8);
            grown.Set(Bytes($"{i:D5}x"), "new"u8);
            Assert.Equal(grown.Remove(Bytes($"{i + 1:D5}")), built.Remove(Bytes($"{i + 1:D5}")));
        }

        Assert.Equal(Texts(grown.Freeze()), Texts(built.Freeze()));
        Assert.Equal((grown.Count, grown.Bytes), (built.Count, built.Bytes));
        Assert.Equal(before, Texts(view));
    }

    [Fact]
    public void Changes_of_a_present_key_do_not_appear_in_a_view()
    {
        KeyValueItems tree = new();
        Assert.True(tree.TryAppend("list"u8, "1"u8));
        tree.Set("x"u8, "1"u8);
        KeyValueTreeView<KeyValueItem> view = tree.Freeze();
        Assert.True(tree.TryAppend("list"u8, "2"u8));
        tree.Set("x"u8, "2"u8);
        Assert.Equal(["list=[1]", "x=1"], Texts(view));
        Assert.Equal(["list=[1,2]", "x=2"], Texts(tree.Freeze()));
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string[] Texts(SortedDictionary<string, string> model) => [.. model.Select(pair => $"{pair.Key}={pair.Value}")];

    private static string[] Texts(KeyValueTreeView<KeyValueItem> view)
    {
        List<string> texts = [];
        for (KeyValueCursor<KeyValueItem> cursor = view.Items(); cursor.MoveNext();)
        {
            texts.Add($"{Encoding.UTF8.GetString(cursor.Current.Key)}={Encoding.UTF8.GetString(cursor.Current.Value.Span)}");
        }

        return [.. texts];
    }
}
