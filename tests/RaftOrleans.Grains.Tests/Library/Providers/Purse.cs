using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Orleans' binary serializer stores all of it, and its JSON serializer only the items.</summary>
[GenerateSerializer]
[Alias("Purse")]
public sealed class Purse
{
    [Id(0)]
    private int _coins;

    [Id(1)]
    public Dictionary<string, int> Items { get; init; } = [];

    public static Purse WithHat() => new() { _coins = 10, Items = { ["hat"] = 1 } };

    public override string ToString() => $"{_coins} coins, {string.Join('+', Items.Keys)}";
}

/// <summary>The serializers that an application may give to a storage.</summary>
internal static class Serializers
{
    public static ServiceProvider Services { get; } = new ServiceCollection().AddSerializer().BuildServiceProvider();

    public static IGrainStorageSerializer Named(string name) => name switch
    {
        "json" => new JsonGrainStorageSerializer(new OrleansJsonSerializer(Options.Create(new OrleansJsonSerializerOptions()))),
        "binary" => new OrleansGrainStorageSerializer(Services.GetRequiredService<Serializer>()),
        _ => new PlainJson(),
    };

    private sealed class PlainJson : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => new(JsonSerializer.SerializeToUtf8Bytes(input));

        public T? Deserialize<T>(BinaryData input) => JsonSerializer.Deserialize<T>(input);
    }
}
