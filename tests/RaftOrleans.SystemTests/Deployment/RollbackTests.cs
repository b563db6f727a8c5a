using System.Diagnostics;
using System.Net;
using Mono.Cecil;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>The sample under the real API server, scheduler and controllers of Kubernetes.</summary>
[Collection(Clusters.InContainers)]
[Tier(Tier.Long)]
public sealed class RollbackTests(ITestOutputHelper output)
{
    private const string RenamedProperty = "Sold";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(3);

    [ControllersFact]
    public async Task A_refused_build_halts_its_rollout_and_is_taken_back_within_a_minute_without_a_failed_order()
    {
        using ContainerNetwork network = new();
        await using ControlPlane cluster = new();
        await cluster.StartAsync();
        await cluster.StartControllersAsync(TestHosts.Count);
        using HttpClient api = cluster.Connect();
        await using Kubelet kubelet = new(api, network, new Dictionary<string, string>
        {
            ["shop:1"] = RepositoryTop.OutputOf("Shop"),
            ["shop:2"] = BuildRefused(network.PathOf("refused")),
        });
        Customers customers = new();
        using CancellationTokenSource stop = new();
        Task ordering = customers.OrderAsync(() => kubelet.Started, stop.Token);
        try
        {
            await KubectlAsync("create", "-f", Manifest.PathOf(Manifest.Secret), "-f", Manifest.PathOf(Manifest.Shop));
            await UntilAsync(() => kubelet.Started.Count(customers.WereServedBy) == 3, "three pods take orders");

            await KubectlAsync("set", "image", "statefulset/shop", "shop=shop:2");
            await UntilAsync(() => kubelet.Started is [_, _, _, var pod] && pod.HasPrinted(RenamedProperty), "the new build is refused");
            int before = customers.Acknowledged.Count;
            await UntilAsync(
                () => customers.Acknowledged.Count >= before + 50 && kubelet.Started[3].Listens, "the old pods take 50 more orders");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await ProbeAsync(kubelet.Started[3], "started"));
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await ProbeAsync(kubelet.Started.First(static pod => pod.IsReady), "may-stop"));

            Stopwatch rollback = Stopwatch.StartNew();
            await KubectlAsync("rollout", "undo", "statefulset/shop");
            Task status = KubectlAsync("rollout", "status", "statefulset/shop");
            await UntilAsync(
                () => status.IsCompleted && kubelet.Started is [_, _, _, _, var pod] && customers.WereServedBy(pod),
                "the old build is back");
            await status;
            Assert.InRange(rollback.Elapsed, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        }
        finally
        {
            await stop.CancelAsync();
            await ordering;
        }

        Pod[] serving = [.. kubelet.Started.Where(static pod => pod.IsReady)];
        Assert.Equal(3, serving.Length);
        Assert.Empty(customers.Failed);
        await customers.AssertNoOrderIsLostAsync(serving);
        Assert.Contains(
            "on 3 silos",
            await ImageConsole.RunAsync(network, $"Raft__Secret={Pod.Secret}", "cluster", "--gateway", "shop-0.shop-silos:30000"),
            StringComparison.Ordinal);
        output.WriteLine($"{customers.Acknowledged.Count} orders were acknowledged");

        Task KubectlAsync(params string[] arguments) => TestProcess.SucceedAsync(cluster.Kubectl(arguments));

        async Task UntilAsync(Func<bool> condition, string what)
        {
            Stopwatch waiting = Stopwatch.StartNew();
            for (; !condition(); await Task.Delay(250))
            {
                await kubelet.SynchronizeAsync();
                if (waiting.Elapsed > Deadline)
                {
                    Assert.Fail($"waited too long until {what}\n{string.Join('\n', kubelet.Started.Select(static pod => pod.Log))}");
                }
            }

            output.WriteLine($"{waiting.Elapsed.TotalSeconds:F0} s until {what}");
        }
    }

    private static async Task<HttpStatusCode> ProbeAsync(Pod pod, string probe)
    {
        using HttpResponseMessage response = await pod.Http.GetAsync($"/health/{probe}");
        return response.StatusCode;
    }

    /// <summary>Copies the sample, and renames the property of its state.</summary>
    private static string BuildRefused(string folder)
    {
        string sample = RepositoryTop.OutputOf("Shop");
        foreach (string file in Directory.GetFiles(sample, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(folder, Path.GetRelativePath(sample, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        using ModuleDefinition program = ModuleDefinition.ReadModule(Path.Combine(sample, "Shop.dll"));
        TypeDefinition state = program.GetType("Shop.Orders");
        state.Properties.Single().Name = RenamedProperty;
        state.Fields.Single().Name = $"<{RenamedProperty}>k__BackingField";
        program.Write(Path.Combine(folder, "Shop.dll"));
        return folder;
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ControllersFactAttribute : FactAttribute
    {
        public ControllersFactAttribute() =>
            Skip = ControlPlane.WhyNot ?? Tools.WhyNot("kube-controller-manager") ?? new NetworkNamespaceFactAttribute().Skip;
    }
}
