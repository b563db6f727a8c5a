using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace RaftOrleans.SystemTests.Deployment;

public sealed class ManifestTests
{
    /// <summary>The API server checks each object alone, so it accepts names that lead nowhere.</summary>
    [Fact]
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
    public async Task The_API_server_of_Kubernetes_accepts_the_manifests()
    {
        string directory = Directory.CreateTempSubdirectory("kubernetes-").FullName;
        string token = Guid.NewGuid().ToString("N");
        int[] ports = TestPorts.Take(3);
        (string store, string peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        using RSA accounts = RSA.Create(2048);
        string key = Write("accounts.key", accounts.ExportRSAPrivateKeyPem());
        string[] connection =
        [
            $"--kubeconfig={Write("config", "")}", $"--cache-dir={directory}/cache", $"--server=https://127.0.0.1:{ports[2]}", $"--token={token}",
            $"--certificate-authority={directory}/apiserver.crt",
        ];
        try
        {
            await using TestProcess etcd = new(
            [
                "etcd", $"--data-dir={directory}/etcd", $"--listen-client-urls={store}", $"--advertise-client-urls={store}", $"--listen-peer-urls={peer}",
                $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}",
            ]);
            await using TestProcess server = new(
            [
                "kube-apiserver", $"--etcd-servers={store}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", $"--secure-port={ports[2]}",
                "--endpoint-reconciler-type=none", $"--cert-dir={directory}", "--service-cluster-ip-range=10.78.0.0/24", "--anonymous-auth=false",
                $"--token-auth-file={Write("tokens", $"{token},test,1,system:masters")}", "--service-account-issuer=test",
                $"--service-account-key-file={key}", $"--service-account-signing-key-file={key}",
            ]);
            long start = Stopwatch.GetTimestamp();
            while (await KubectlAsync("label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted") is (not 0, var printed))
            {
                Assert.False(etcd.HasExited, etcd.Printed);
                Assert.False(server.HasExited, server.Printed);
                Assert.True(Stopwatch.GetElapsedTime(start) < TestProcess.Deadline * 5, printed);
                await Task.Delay(TimeSpan.FromSeconds(1));
            }

            foreach (string file in (string[])[Manifest.Secret, Manifest.Shop])
            {
                (int exitCode, string printed) = await ApplyAsync(Manifest.PathOf(file));
                Assert.True(exitCode == 0, printed);
            }

            string misspelled = (await File.ReadAllTextAsync(Manifest.PathOf(Manifest.Shop))).Replace("startupProbe", "startProbe", StringComparison.Ordinal);
            Assert.Contains("unknown field", (await ApplyAsync(Write("misspelled.yaml", misspelled))).Printed, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        Task<(int ExitCode, string Printed)> ApplyAsync(string file) =>
            KubectlAsync("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "-f", file);

        Task<(int ExitCode, string Printed)> KubectlAsync(params string[] arguments) => TestProcess.RunAsync(["kubectl", .. connection, .. arguments]);

        string Write(string name, string text)
        {
            File.WriteAllText(Path.Combine(directory, name), text);
            return Path.Combine(directory, name);
        }
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ApiServerFactAttribute : FactAttribute
    {
        public ApiServerFactAttribute() => Skip = Tools.WhyNot("kube-apiserver") ?? Tools.WhyNot("etcd") ?? Tools.WhyNot("kubectl");
    }
}
