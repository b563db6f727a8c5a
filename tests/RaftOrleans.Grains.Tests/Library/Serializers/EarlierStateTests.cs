using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>States as 0.4.0 and 0.5.0 have stored them, and as users import them.</summary>
[Tier(Tier.Gate)]
public sealed class EarlierStateTests
{
    private const string Plain = """{"Balance":100}""";
    private const string Marked = "\0raft:chosen\0" + Plain;
    private const string Typed =
        """{"$id":"1","$type":"RaftOrleans.Grains.Tests.StateFormats.OpenAccount, RaftOrleans.Grains.Tests","Balance":100}""";

    [Theory]
    [InlineData(Plain, "key=json")]
    [InlineData(Plain, "key=binary earlier=json")]
    [InlineData(Plain, "key=json untyped earlier=json")]
    [InlineData(Plain, "key=json json-default earlier=json")]
    [InlineData(Plain, "earlier=json")]
    [InlineData(Marked, "key=json")]
    [InlineData(Marked, "key=json untyped")]
    [InlineData(Marked, "key=json untyped earlier=Default")]
    [InlineData(Marked, "json-default")]
    [InlineData(Marked, "earlier=json")]
    public void A_state_of_a_key_is_read_by_that_key_also_after_its_class_has_changed(string stored, string setUp)
    {
        using ApplicationBuild build = new(setUp);

        Assert.Equal(100, Read<GuardedAccount>(build.Open(), stored).Balance);
        Assert.Equal(100, Read<ComputingAccount>(build.Open(), stored).Balance);
    }

    [Theory]
    [InlineData(Plain, "none")]
    [InlineData(Plain, "key=binary")]
    [InlineData(Plain, "key=json untyped")]
    [InlineData(Plain, "key=json json-default")]
    [InlineData(Plain, "key=json earlier=mistyped")]
    [InlineData(Marked, "none")]
    [InlineData(Marked, "key=binary")]
    [InlineData(" \u0001\u0002", "none")]
    [InlineData(" \u0001\u0002", "key=json")]
    [InlineData("\"100 EUR\"", "key=json")]
    public void A_read_fails_and_names_the_setting_where_the_stored_facts_cannot_tell(string stored, string setUp)
    {
        using ApplicationBuild build = new(setUp);

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => Read<GuardedAccount>(build.Open(), stored));

        Assert.Contains(nameof(RaftGrainStorageOptions.EarlierSerializerKey), refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Typed, "none")]
    [InlineData(Typed, "key=json")]
    [InlineData(Typed, "key=binary earlier=json")]
    [InlineData(Plain, "none")]
    [InlineData(Plain, "untyped")]
    [InlineData(Plain, "json-default")]
    [InlineData(Plain, "key=binary untyped earlier=default")]
    [InlineData("""{"Balance":100,"Obsolete":1}""", "earlier=Default")]
    public void A_state_of_the_default_serializer_stays_readable(string stored, string setUp)
    {
        using ApplicationBuild build = new(setUp);

        Assert.Equal(100, Read<OpenAccount>(build.Open(), stored).Balance);
    }

    [Theory]
    [InlineData("key=binary")]
    [InlineData("key=json")]
    public void So_do_its_single_values_and_collections(string setUp)
    {
        using ApplicationBuild build = new(setUp);

        Check(42);
        Check("hat");
        Check(Guid.Parse("8f14e45f-ceea-467f-a0e6-1a2b3c4d5e6f"));
        Check(new List<string> { "hat", "$id" });
        Check(new Dictionary<string, int> { ["hat"] = 2 });

        void Check<T>(T state) => Assert.Equivalent(state, build.Open().Deserialize<T>(build.Plain(null).Serialize(state)), strict: true);
    }

    [Fact]
    public void A_default_that_has_been_replaced_reads_its_states_once_it_is_registered()
    {
        using ApplicationBuild replaced = new("json-default");
        using ApplicationBuild repaired = new("json-default", more: static services =>
            services.AddKeyedSingleton<IGrainStorageSerializer, JsonGrainStorageSerializer>("raft:default"));

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => Read<OpenAccount>(replaced.Open(), Typed));

        Assert.Contains("JsonGrainStorageSerializer>(\"raft:default\")", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, Read<OpenAccount>(repaired.Open(), Typed).Balance);
    }

    [Fact]
    public void A_binary_state_without_a_mark_belongs_to_the_key()
    {
        using ApplicationBuild build = new("key=binary untyped");
        HiddenAccount account = new();
        account.Pay(100);

        Assert.Equal(100, build.Open().Deserialize<HiddenAccount>(build.Plain("binary").Serialize(account))!.Balance);
    }

    [Fact]
    public void A_cluster_that_never_had_version_8_has_only_states_of_its_default_serializer()
    {
        using ApplicationBuild build = new("key=binary untyped");

        Assert.Equal(100, Read<OpenAccount>(build.Open(hasSkippedConventions: true), Plain).Balance);
    }

    [Theory]
    [InlineData(7, 9, true)]
    [InlineData(7, 8, false)]
    [InlineData(8, 9, false)]
    public void The_cluster_records_that_when_its_version_rises(int from, int to, bool hasSkipped) =>
        Assert.Equal(hasSkipped, new ClusterMark(Guid.Empty, from).RaisedTo(to).RaisedTo(10).SkippedConventions);

    [Theory]
    [InlineData("none", ClusterVersions.WholeStates, "\0raft:whole\0" + Typed)]
    [InlineData("none", ClusterVersions.Marks, "\0raft:default\0" + Typed)]
    [InlineData("json-default", ClusterVersions.Marks, "\0raft:default/SystemTextJsonGrainStorageSerializer\0" + Plain)]
    [InlineData("key=json", ClusterVersions.Marks, "\0raft:key/SystemTextJsonGrainStorageSerializer/json\0" + Plain)]
    public void Each_version_of_the_cluster_gets_the_bytes_that_its_programs_read(string setUp, int version, string stored)
    {
        using ApplicationBuild build = new(setUp);

        Assert.Equal(stored, $"{build.Open(version).Serialize(new OpenAccount { Balance = 100 })}");
    }

    private static T Read<T>(StateSerializer serializer, string stored) => serializer.Deserialize<T>(Encoding.UTF8.GetBytes(stored))!;
}
