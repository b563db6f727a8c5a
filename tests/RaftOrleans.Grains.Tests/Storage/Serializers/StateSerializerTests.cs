using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.StateFormats;

[Tier(Tier.Gate)]
public sealed class StateSerializerTests
{
    [Theory]
    [InlineData("key=binary")]
    [InlineData("none")]
    public void An_item_that_Orleans_would_refuse_to_load_fails_its_write(string setUp)
    {
        using ApplicationBuild build = new(setUp, more: static services => services.AddSingleton<ITypeNameFilter, AsInAnApplication>());
        StateSerializer serializer = build.Open();
        serializer.Serialize(new List<Item> { new() });

        Exception refusal = Assert.Throws<InvalidOperationException>(() => serializer.Serialize(new List<Item> { new UnmarkedItem() }));

        Assert.Contains(nameof(UnmarkedItem), refusal.Message, StringComparison.Ordinal);
        Assert.Empty(build.Log.Take());
    }

    [Fact]
    public void A_key_of_a_dictionary_that_the_default_serializer_cannot_parse_fails_its_write()
    {
        using ApplicationBuild build = new("none");
        StateSerializer serializer = build.Open();
        serializer.Serialize(new Dictionary<Item, int>());

        Assert.Throws<InvalidOperationException>(() => serializer.Serialize(new Dictionary<Item, int> { [new Item()] = 1 }));
    }

    [Theory]
    [InlineData("key=binary", ClusterVersions.Marks, nameof(WithoutCodec))]
    [InlineData("key=binary", ClusterVersions.Conventions, nameof(WithoutCodec))]
    [InlineData("key=binary", ClusterVersions.Conventions - 1, "raft upgrade finish")]
    public void A_class_that_the_default_format_holds_whole_keeps_working_with_one_warning(string setUp, int version, string warning)
    {
        using ApplicationBuild build = new(setUp, more: AllowAllTypes);
        StateSerializer serializer = build.Open(version);

        serializer.Serialize(WithoutCodec.Full());

        Assert.Equal(7, serializer.Deserialize<WithoutCodec>(serializer.Serialize(WithoutCodec.Full()))!.Number);
        Assert.Contains(warning, Assert.Single(build.Log.Take()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("key=binary", ClusterVersions.Marks)]
    [InlineData("key=binary", ClusterVersions.Conventions - 1)]
    [InlineData("key=json unregistered", ClusterVersions.Marks)]
    public void A_class_of_which_the_default_format_would_drop_a_value_fails_its_write(string setUp, int version)
    {
        using ApplicationBuild build = new(setUp, more: AllowAllTypes);
        HiddenAccount account = new();
        account.Pay(100);

        Exception refusal = Assert.Throws<InvalidOperationException>(
            () => build.Open(version).Serialize(new WithoutCodec { Any = account }));

        Assert.Contains("would lose HiddenAccount._balance, because", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("none", 1)]
    [InlineData("key=json", 1)]
    [InlineData("key=binary", 0)]
    public void A_value_that_the_chosen_serializer_drops_is_named_once(string setUp, int warnings)
    {
        using ApplicationBuild build = new(setUp);
        (StateSerializer serializer, HiddenAccount account) = (build.Open(), new HiddenAccount());

        for (int write = 0; write < 4; write++)
        {
            serializer.Serialize(account);
            account.Pay(1);
        }

        Assert.Equal(warnings, build.Log.Take().Count(static line => line.Contains("HiddenAccount._balance", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_storage_with_a_mistyped_key_keeps_the_default_format_and_a_cache_is_no_loss()
    {
        using ApplicationBuild build = new("key=jsno");
        GrownAccount account = new();
        account.Pay(100);

        BinaryData stored = build.Open().Serialize(account);

        using ApplicationBuild corrected = new("key=json");
        Assert.Equal(100, build.Open().Deserialize<GrownAccount>(stored)!.Balance);
        Assert.Equal(100, corrected.Open().Deserialize<GrownAccount>(stored)!.Balance);
        Counting unmarked = new() { Number = 7 };
        unmarked.Count();
        Assert.Equal(7, build.Open().Deserialize<Counting>(build.Open().Serialize(unmarked))!.Number);
    }

    [Fact]
    public void A_change_of_format_may_drop_what_the_earlier_format_has_dropped()
    {
        using ApplicationBuild first = new("none", more: AllowAllTypes);
        using ApplicationBuild next = new("key=json", more: AllowAllTypes);
        StateSerializer serializer = next.Open();
        Counting state = serializer.Deserialize<Counting>(first.Open().Serialize(new Counting { Number = 7 }), holder: this)!;
        state.Count();

        Assert.Equal(7, serializer.Deserialize<Counting>(serializer.Serialize(state, holder: this))!.Number);
    }

    [Theory]
    [InlineData("key=json unregistered", "json")]
    [InlineData("key=json swapped", "raft:key/SystemTextJsonGrainStorageSerializer/json")]
    public void The_error_for_a_missing_serializer_names_a_registration_that_reads_the_state(string setUp, string key)
    {
        using ApplicationBuild first = new("key=json");
        using ApplicationBuild next = new(setUp);
        using ApplicationBuild repaired = new(
            setUp, more: services => services.AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>(key));
        BinaryData stored = first.Open().Serialize(new OpenAccount { Balance = 100 });

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => next.Open().Deserialize<OpenAccount>(stored));

        Assert.Contains($"AddKeyedSingleton<IGrainStorageSerializer>(\"{key}\"", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, repaired.Open().Deserialize<OpenAccount>(stored)!.Balance);
    }

    [Fact]
    public void A_state_of_an_earlier_serializer_drops_a_member_only_if_the_application_accepts_that()
    {
        using ApplicationBuild first = new("key=json");
        using ApplicationBuild next = new("key=binary");
        using ApplicationBuild accepting = new("key=binary", more: static services => services
            .AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>(
                "raft:key/SystemTextJsonGrainStorageSerializer/json"));
        BinaryData stored = first.Open().Serialize(new GrownAccount { Balance = 100, Payments = [100] });

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => next.Open().Deserialize<OpenAccount>(stored));

        Assert.Contains("would lose the value of 'Payments'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, accepting.Open().Deserialize<OpenAccount>(stored)!.Balance);
        Assert.Equal(100, first.Open().Deserialize<OpenAccount>(stored)!.Balance);
    }

    [Fact]
    public void A_whole_state_of_an_earlier_serializer_is_read_also_if_its_settings_have_changed()
    {
        using ApplicationBuild first = new("untyped", more: AllowAllTypes);
        using ApplicationBuild next = new("key=json", more: AllowAllTypes);
        Counting shared = new() { Number = 7 };
        Dictionary<string, List<Counting>> state = new() { ["a"] = [shared, shared, new()], ["A"] = [] };

        Assert.Equivalent(state, next.Open().Deserialize<Dictionary<string, List<Counting>>>(first.Open().Serialize(state)), strict: true);
    }

    [Fact]
    public void Nor_does_another_order_of_a_set_or_a_computed_truth_value_stop_it()
    {
        using ApplicationBuild first = new("none", more: AllowAllTypes);
        using ApplicationBuild next = new("key=json", more: AllowAllTypes);
        StateSerializer serializer = next.Open();
        Lease state = new() { Holders = [.. Enumerable.Range(0, 30).Select(static number => new Counting { Number = number % 3 })] };
        state.Renew();

        Lease read = serializer.Deserialize<Lease>(first.Open().Serialize(state), holder: this)!;

        Assert.Equal(30, serializer.Deserialize<Lease>(serializer.Serialize(read, holder: this))!.Holders.Count);
    }

    [Theory]
    [InlineData("key=binary", "key=json")]
    [InlineData("key=binary", "key=json unregistered")]
    public void A_change_of_format_does_not_drop_a_field_behind_a_property(string firstSetUp, string nextSetUp)
    {
        using ApplicationBuild first = new(firstSetUp);
        using ApplicationBuild next = new(nextSetUp);
        StateSerializer serializer = next.Open();
        Backed read = serializer.Deserialize<Backed>(first.Open().Serialize(new Backed { Balance = 100 }), holder: this)!;

        Exception refusal = Assert.Throws<InvalidOperationException>(() => serializer.Serialize(read, holder: this));

        Assert.Contains("would lose Backed._cents", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void It_does_not_concern_the_other_states_of_that_class()
    {
        using ApplicationBuild first = new("key=binary");
        using ApplicationBuild next = new("key=json");
        StateSerializer serializer = next.Open();
        serializer.Deserialize<Backed>(first.Open().Serialize(new Backed { Balance = 100 }), holder: this);

        serializer.Serialize(new Backed { Balance = 5 }, holder: new object());

        Assert.Contains("does not keep Backed._cents", Assert.Single(next.Log.Take()), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_key_does_not_stand_in_for_a_missing_one_of_the_same_class()
    {
        using ApplicationBuild first = new("key=json");
        using ApplicationBuild next = new("key=other unregistered", more: static services =>
            services.AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>("other"));

        Assert.Throws<OrleansConfigurationException>(() => next.Open().Deserialize<OpenAccount>(first.Open().Serialize(new OpenAccount())));
    }

    [Fact]
    public void A_serializer_may_move_from_the_options_to_a_key()
    {
        using ApplicationBuild first = new("none", more: static services => services.AddOptions<RaftGrainStorageOptions>("Default")
            .Configure<IServiceProvider>(static (options, all) =>
                options.GrainStorageSerializer = all.GetRequiredKeyedService<IGrainStorageSerializer>("json")));
        using ApplicationBuild next = new("key=json");

        Assert.Equal(100, next.Open().Deserialize<OpenAccount>(first.Open().Serialize(new OpenAccount { Balance = 100 }))!.Balance);
    }

    private static void AllowAllTypes(IServiceCollection services) =>
        services.Configure<OrleansJsonSerializerOptions>(static options => options.AllowAllTypes = true);

    /// <summary>Orleans allows every type of an assembly that has Orleans in its name.</summary>
    private sealed class AsInAnApplication : ITypeNameFilter
    {
        public bool? IsTypeNameAllowed(string typeName, string assemblyName) => typeName == typeof(UnmarkedItem).FullName ? false : null;
    }

    private sealed class Lease
    {
        private int _renewals;

        public ImmutableHashSet<Counting> Holders { get; init; } = [];

        public bool IsValid => _renewals > 0;

        public void Renew() => _renewals++;
    }

    private sealed class Counting
    {
        private int _calls;

        public int Number { get; init; }

        public int Count() => ++_calls;
    }

    /// <summary>It has what only looks lost after a round trip.</summary>
    private sealed class WithoutCodec
    {
        [NonSerialized]
        private int _calls;

        public int Number { get; init; }

        public object? Any { get; init; }

        public IList<string> Names { get; init; } = new List<string>();

        public ConcurrentDictionary<string, (int Count, DateTime At)> Map { get; init; } = new();

        public ConcurrentBag<int> Bag { get; init; } = [];

        public Dictionary<string, object> Boxed { get; init; } = [];

        public Uri? Link { get; init; }

        public decimal? Price { get; init; }

        public byte[] Bytes { get; init; } = [];

        public Lock Gate { get; } = new();

        [Newtonsoft.Json.JsonIgnore]
        public JsonDocument? Parsed { get; init; }

        public WithoutCodec? Self { get; set; }

        public static WithoutCodec Full()
        {
            WithoutCodec state = new()
            {
                Number = 7,
                Names = { "hat" },
                Map = new(Enumerable.Range(0, 100).ToDictionary(static key => $"{key}", static key => (key, DateTime.UnixEpoch))),
                Bag = { 1, 2, 3 },
                Boxed = { ["count"] = 1 },
                Link = new Uri("urn:hat"),
                Price = 1.50m,
                Bytes = [1, 2],
                Parsed = JsonDocument.Parse("1"),
            };
            state._calls++;
            return state.Self = state;
        }
    }
}

[GenerateSerializer]
[Alias(nameof(Item))]
public class Item;

public sealed class UnmarkedItem : Item;

[GenerateSerializer]
[Alias(nameof(Backed))]
[SuppressMessage("Usage", "ORLEANS0004", Justification = "The property stores the field.")]
public sealed class Backed
{
    private long _cents;

    [Id(0)]
    public long Balance
    {
        get => _cents / 100;
        internal set => _cents = value * 100;
    }
}
