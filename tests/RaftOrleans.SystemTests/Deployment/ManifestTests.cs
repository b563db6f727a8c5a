using System.Text.Json.Nodes;

namespace RaftOrleans.SystemTests.Deployment;

[Tier(Tier.Long)]
public sealed class ManifestTests
{
    /// <summary>The API server checks each object alone, so it accepts names that lead nowhere.</summary>
    [Fact]
    [Tier(Tier.Quick)]
    public void The_objects_of_the_manifest_refer_to_each_other()
    {
        ILookup<string, JsonNode> objects = Manifest.Read(Manifest.Shop).Concat(Manifest.Read(Manifest.Secret)).ToLookup(static item => item.Text("kind"));
        JsonNode set = objects["StatefulSet"].Single();
        JsonNode container = set.Items("spec.template.spec.containers").Single();
        Dictionary<string, JsonNode> settings = container.Items("env").ToDictionary(static setting => setting.Text("name"));
        JsonNode headless = objects["Service"].Single(service => service.Text("metadata.name") == set.Text("spec.serviceName"));
        JsonNode secret = settings["Raft__Secret"].At("valueFrom.secretKeyRef");
        JsonNode volume = container.Items("volumeMounts").Single(mount => mount.Text("name") == set.Items("spec.volumeClaimTemplates").Single().Text("metadata.name"));

        Assert.Equal(("None", "true"), (headless.Text("spec.clusterIP"), headless.Text("spec.publishNotReadyAddresses")));
        Assert.Equal("Parallel", set.Text("spec.podManagementPolicy"));
        Assert.Equal(
            Enumerable.Range(0, set.Number("spec.replicas")).Select(pod => $"{set.Text("metadata.name")}-{pod}.{set.Text("spec.serviceName")}:11110"),
            settings["Raft__Members"].Text("value").Split(','));
        Assert.All(
            objects["Service"].Select(static service => service.At("spec.selector")).Append(objects["PodDisruptionBudget"].Single().At("spec.selector.matchLabels")),
            selector => Assert.True(JsonNode.DeepEquals(selector, set.At("spec.template.metadata.labels"))));
        Assert.All(
            ["startupProbe", "readinessProbe", "livenessProbe", "lifecycle.preStop"],
            probe => Assert.Equal(8080, container.Items("ports").Single(port => port.Text("name") == container.Text($"{probe}.httpGet.port")).Number("containerPort")));
        Assert.StartsWith($"{volume.Text("mountPath")}/", settings["Raft__Data"].Text("value"), StringComparison.Ordinal);
        Assert.Equal("CHANGE-ME", objects["Secret"].Single(item => item.Text("metadata.name") == secret.Text("name")).Text($"stringData.{secret.Text("key")}"));
    }

    [ApiServerFact]
    public async Task Kubernetes_accepts_the_manifests_and_places_the_pods_on_three_machines_or_by_the_stated_step_on_one()
    {
        await using ControlPlane cluster = new();
        await cluster.StartAsync();
        string shop = Manifest.PathOf(Manifest.Shop);
        string step = File.ReadLines(Manifest.PathOf("samples/Kubernetes/README.md"))
            .Single(static line => line.EndsWith("| kubectl apply -f -", StringComparison.Ordinal)).Split('|')[0];
        string small = cluster.Write("small.yaml", await TestProcess.SucceedAsync(["sh", "-c", step], RepositoryTop.Find()));
        string misspelled = cluster.Write(
            "misspelled.yaml", (await File.ReadAllTextAsync(shop)).Replace("startupProbe", "startProbe", StringComparison.Ordinal));

        foreach (string file in (string[])[Manifest.PathOf(Manifest.Secret), shop, small])
        {
            await TestProcess.SucceedAsync(Validate(file));
        }

        Assert.Contains("unknown field", (await TestProcess.RunAsync(Validate(misspelled))).Printed, StringComparison.Ordinal);

        // What the system's own pods leave of a machine with two cores and 2 GiB.
        await AddMachineAsync(cluster, "a", "{ cpu: 1, memory: 1500Mi, pods: 100 }");
        Assert.Equal("a a a", await PlaceAsync(cluster, small));
        await AddMachineAsync(cluster, "b", "{ cpu: 8, memory: 16Gi, pods: 100 }");
        Assert.Equal("Unschedulable a b", await PlaceAsync(cluster, shop));
        await AddMachineAsync(cluster, "c", "{ cpu: 8, memory: 16Gi, pods: 100 }");
        Assert.Equal("a b c", await PlaceAsync(cluster, shop));
        Assert.Equal("Unschedulable Unschedulable a b c", await PlaceAsync(cluster, shop, pods: 5));

        string[] Validate(string file) =>
            cluster.Kubectl("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "-f", file);
    }

    private static Task<string> AddMachineAsync(ControlPlane cluster, string name, string room) => CreateAsync(cluster, $$"""
        apiVersion: v1
        kind: Node
        metadata: { name: {{name}}, labels: { kubernetes.io/hostname: {{name}} } }
        status: { capacity: {{room}} }
        """);

    /// <summary>Creates the pods of a StatefulSet as its controller would, and deletes them when the scheduler has judged each.</summary>
    /// <returns>Their machines, or the reason why they have none.</returns>
    private static async Task<string> PlaceAsync(ControlPlane cluster, string file, int pods = 3)
    {
        JsonNode pod = JsonNode.Parse(await TestProcess.SucceedAsync(
            cluster.Kubectl("create", "--dry-run=server", "-f", file, "-o", "jsonpath={.spec.template}")))!;
        (pod["apiVersion"], pod["kind"], pod["metadata"]!["generateName"]) = ("v1", "Pod", "shop-");
        pod.At("spec.volumes").AsArray().Add(new JsonObject { ["name"] = "data", ["emptyDir"] = new JsonObject() });
        await CreateAsync(cluster, string.Concat(Enumerable.Repeat($"{pod}", pods)));

        string places = await cluster.UntilAsync(
            printed => printed.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length == pods,
            "get", "pods", "-o", "jsonpath={range .items[*]}{.spec.nodeName}{.status.conditions[*].reason} {end}");
        await TestProcess.SucceedAsync(cluster.Kubectl("delete", "pods", "--all", "--force"));
        return string.Join(' ', places.Trim().Split(' ').Order(StringComparer.Ordinal));
    }

    private static Task<string> CreateAsync(ControlPlane cluster, string objects) =>
        TestProcess.SucceedAsync(cluster.Kubectl("create", "-f", cluster.Write("objects", objects)));

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ApiServerFactAttribute : FactAttribute
    {
        public ApiServerFactAttribute() => Skip = ControlPlane.WhyNot;
    }
}
