using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>Which serializer writes a state, and which one may read it.</summary>
[Tier(Tier.Gate)]
public sealed class StateSerializerTests
{
    [Fact]
    public void An_item_that_Orleans_would_refuse_to_load_fails_its_write()
    {
        using ApplicationBuild build = new("none", more: static services => services.AddSingleton<ITypeNameFilter, AsInAnApplication>());
        StateSerializer serializer = build.Open();
        serializer.Serialize(new List<Item> { new() });

        Exception refusal = Assert.Throws<InvalidOperationException>(() => serializer.Serialize(new List<Item> { new UnmarkedItem() }));

        Assert.Contains(nameof(UnmarkedItem), refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_serializer_of_the_application_gets_its_bytes_and_none_stands_in_for_it()
    {
        using ApplicationBuild binary = new("key=binary");
        using ApplicationBuild json = new("key=json");
        HiddenAccount account = new();
        account.Pay(100);

        Assert.Throws<CodecNotFoundException>(() => binary.Open().Serialize(new UnmarkedItem()));
        Assert.Equal(0, json.Open().Deserialize<HiddenAccount>(json.Open().Serialize(account))!.Balance);
    }

    [Fact]
    public void A_default_that_the_application_has_made_itself_is_such_a_serializer()
    {
        using ApplicationBuild build = new("none", more: static services => services.AddSingleton<IGrainStorageSerializer>(
            static all => new JsonGrainStorageSerializer(all.GetRequiredService<OrleansJsonSerializer>())));

        Assert.Equal("default", build.Open().Mark.Name);
    }

    [Fact]
    public void A_key_without_a_serializer_is_refused()
    {
        using ApplicationBuild build = new("key=jsno");

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => build.Open());

        Assert.Contains("SerializerKey of grain storage 'Default' is 'jsno'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_that_the_earlier_format_would_spoil_fails_until_the_upgrade_is_finished()
    {
        using ApplicationBuild build = new("none");
        GuardedAccount account = new();
        account.Pay(100);

        Exception refusal = Assert.Throws<InvalidOperationException>(() => build.Open(ClusterVersions.Marks).Serialize(account));

        Assert.Matches("'Balance'.*raft upgrade finish", refusal.Message);
        Assert.Equal(100, build.Open().Deserialize<GuardedAccount>(build.Open().Serialize(account))!.Balance);
    }

    [Theory]
    [InlineData("key=json", "unregistered", "json")]
    [InlineData("key=json", "key=json swapped", "raft:key/SystemTextJsonGrainStorageSerializer/json")]
    [InlineData("json-default", "key=json", "raft:default/SystemTextJsonGrainStorageSerializer")]
    [InlineData("options", "json-default", "raft:options/SystemTextJsonGrainStorageSerializer")]
    [InlineData("options", "key=json", "raft:options/SystemTextJsonGrainStorageSerializer")]
    public void The_error_for_a_missing_serializer_names_a_registration_that_reads_the_state(string firstSetUp, string setUp, string key)
    {
        using ApplicationBuild first = new(firstSetUp);
        using ApplicationBuild next = new(setUp);
        using ApplicationBuild repaired = new(
            setUp, more: services => services.AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>(key));
        BinaryData stored = first.Open().Serialize(new OpenAccount { Balance = 100 });

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => next.Open().Deserialize<OpenAccount>(stored));

        Assert.Contains(
            $"<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>(\"{key}\")", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, repaired.Open().Deserialize<OpenAccount>(stored)!.Balance);
    }

    [Fact]
    public void The_default_format_is_not_read_behind_the_back_of_a_default_that_the_application_has_written()
    {
        using ApplicationBuild first = new("none");
        using ApplicationBuild ofOrleans = new("json-default");
        using ApplicationBuild own = new("none", more: static services => services.AddSingleton<IGrainStorageSerializer, Own>());
        using ApplicationBuild repaired = new("none", more: static services => services.AddSingleton<IGrainStorageSerializer, Own>()
            .AddKeyedSingleton<IGrainStorageSerializer, JsonGrainStorageSerializer>("raft:whole"));
        BinaryData stored = first.Open().Serialize(new OpenAccount { Balance = 100 });

        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => own.Open().Deserialize<OpenAccount>(stored));

        Assert.Contains("JsonGrainStorageSerializer>(\"raft:whole\")", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, repaired.Open().Deserialize<OpenAccount>(stored)!.Balance);
        Assert.Equal(100, ofOrleans.Open().Deserialize<OpenAccount>(stored)!.Balance);
    }

    [Fact]
    public void Another_key_does_not_stand_in_for_a_missing_one_of_the_same_class()
    {
        using ApplicationBuild first = new("key=json");
        using ApplicationBuild next = new("key=other unregistered", more: static services =>
            services.AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>("other"));

        Assert.Throws<OrleansConfigurationException>(() => next.Open().Deserialize<OpenAccount>(first.Open().Serialize(new OpenAccount())));
    }

    /// <summary>Orleans allows every type of an assembly that has Orleans in its name.</summary>
    private sealed class AsInAnApplication : ITypeNameFilter
    {
        public bool? IsTypeNameAllowed(string typeName, string assemblyName) => typeName == typeof(UnmarkedItem).FullName ? false : null;
    }

    private sealed class Own : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => BinaryData.FromObjectAsJson(input);

        public T? Deserialize<T>(BinaryData input) => input.ToObjectFromJson<T>();
    }
}

[GenerateSerializer]
[Alias(nameof(Item))]
public class Item;

public sealed class UnmarkedItem : Item;
