using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>Reads the YAML files of the deployments, so that tests run what users copy.</summary>
internal static class Manifest
{
    public const string Shop = "samples/Kubernetes/shop.yaml";
    public const string Secret = "samples/Kubernetes/secret.yaml";

    public static string PathOf(string file) => Path.Combine(RepositoryTop.Find(), file);

    /// <returns>The documents of a file, with all values as text.</returns>
    public static List<JsonNode> Read(string file)
    {
        using StreamReader text = File.OpenText(PathOf(file));
        MergingParser parser = new(new Parser(text));
        IDeserializer yaml = new DeserializerBuilder().Build();
        List<JsonNode> documents = [];
        parser.Consume<StreamStart>();
        while (parser.Accept<DocumentStart>(out _))
        {
            documents.Add(JsonSerializer.SerializeToNode(yaml.Deserialize<object>(parser))!);
        }

        return documents;
    }

    public static JsonNode At(this JsonNode node, string path) =>
        path.Split('.').Aggregate(node, static (parent, key) => parent[key] ?? throw new KeyNotFoundException($"{parent.GetPath()} has no {key}"));

    public static string Text(this JsonNode node, string path) => node.At(path).GetValue<string>();

    public static int Number(this JsonNode node, string path) => int.Parse(node.Text(path), System.Globalization.CultureInfo.InvariantCulture);

    public static IEnumerable<JsonNode> Items(this JsonNode node, string path) => node.At(path).AsArray().OfType<JsonNode>();
}
