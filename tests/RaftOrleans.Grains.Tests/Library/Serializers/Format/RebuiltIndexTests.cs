using System.Collections.Immutable;
using System.Runtime.Serialization;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>A method sets a private collection and uses stored members. It rebuilds an index only if it changes none of them.</summary>
public sealed class RebuiltIndexTests
{
    private readonly Build _build = new(typeof(RebuiltIndexTests));

    [Fact]
    public void A_method_that_changes_a_stored_member_sets_data()
    {
        Refuses<Adding>();
        Refuses<AddingOneOfTwo>();
        Refuses<Drawing>();
        Refuses<Removing>();
        Refuses<Setting>();
        Refuses<Resetting>();
    }

    [Fact]
    public void A_method_that_only_computes_from_stored_members_rebuilds_an_index()
    {
        Keeps<Grouping>();
        Keeps<Visiting>();
        Keeps<Deriving>();
    }

    /// <summary>Data would be compared with its order, which differs here.</summary>
    [Fact]
    public void A_callback_rebuilds_an_index_although_it_tidies_a_stored_member() =>
        Assert.Equal(2, _build.Copy(Dealt<Restoring>()).CountCards());

    private static T Dealt<T>()
        where T : Game, new()
    {
        T game = new();
        game.Deal();
        return game;
    }

    private void Refuses<T>()
        where T : Game, new()
    {
        Assert.NotNull(_build.Copy(new T()));
        Exception refusal = Assert.Throws<InvalidOperationException>(() => _build.Write(Dealt<T>()));
        Assert.StartsWith("its member '_hand'", refusal.Message, StringComparison.Ordinal);
    }

    private void Keeps<T>()
        where T : Game, new()
    {
        T read = _build.Copy(Dealt<T>());
        Assert.Equal(0, read.CountCards());
        read.Deal();
        Assert.Equal(2, read.CountCards());
    }

    private sealed class Score
    {
        public int Round { get; set; }
    }

    private abstract class Game
    {
        public List<int> Cards { get; init; } = [1, 2];

        public abstract void Deal();

        public abstract int CountCards();
    }

    private sealed class Adding : Game
    {
        private List<int> _hand = [];

        public override void Deal()
        {
            _hand = [7];
            Cards.Add(Math.Max(Cards.Count, 1));
        }

        public override int CountCards() => _hand.Count;
    }

    private sealed class AddingOneOfTwo : Game
    {
        private List<int> _hand = [];

        public override void Deal()
        {
            _hand = [7];
            Cards.Add(Cards.Count > 5 ? Cards[0] : Cards.Count);
        }

        public override int CountCards() => _hand.Count;
    }

    private sealed class Drawing : Game
    {
        private int[] _hand = [];

        public Stack<int> Deck { get; } = new([1, 2, 3]);

        public override void Deal() => _hand = [Deck.Pop(), Deck.Pop()];

        public override int CountCards() => _hand.Length;
    }

    private sealed class Removing : Game
    {
        private List<int> _hand = [];

        public override void Deal()
        {
            _hand = Cards.GetRange(0, 1);
            Cards.RemoveAt(0);
        }

        public override int CountCards() => _hand.Count;
    }

    private sealed class Setting : Game
    {
        private List<int> _hand = [];

        public Score Score { get; } = new();

        public override void Deal()
        {
            _hand = [7];
            Score.Round = 2;
        }

        public override int CountCards() => _hand.Count;
    }

    private sealed class Resetting : Game
    {
        private List<int> _hand = [];
        private DateTime? _pausedAt = DateTime.UnixEpoch;

        public DateTime? PausedAt => _pausedAt;

        public override void Deal()
        {
            _hand = [7];
            _pausedAt = null;
        }

        public override int CountCards() => _hand.Count;
    }

    /// <summary>It adds to lists too, but not to the stored one.</summary>
    private sealed class Grouping : Game
    {
        private Dictionary<int, List<int>> _hand = [];

        public override void Deal()
        {
            _hand = [];
            for (int at = 0; at < Cards.Count; at++)
            {
                _hand.TryAdd(Cards[at], []);
                _hand[Cards[at]].Add(Cards.Count);
            }
        }

        public override int CountCards() => _hand.Count;
    }

    private sealed class Visiting : Game
    {
        private Dictionary<int, Score> _hand = [];

        public override void Deal()
        {
            _hand = [];
            Cards.ForEach(card => _hand[card] = new Score { Round = Cards.Count });
        }

        public override int CountCards() => _hand.Count;
    }

    /// <summary>This call returns a new list.</summary>
    private sealed class Deriving : Game
    {
        private ImmutableList<int> _hand = [];

        public ImmutableList<int> Trumps { get; set; } = [1];

        public override void Deal() => _hand = Trumps.Add(2);

        public override int CountCards() => _hand.Count;
    }

    private sealed class Restoring : Game
    {
        private HashSet<int> _hand = [];

        public override void Deal() => _hand.UnionWith([2, 1]);

        public override int CountCards() => _hand.Count;

        [OnDeserialized]
        private void Restore(StreamingContext context)
        {
            Cards.RemoveAll(static card => card < 0);
            _hand = [.. Cards];
        }
    }
}
