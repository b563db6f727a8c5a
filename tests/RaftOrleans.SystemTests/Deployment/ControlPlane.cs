using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>The API server and the scheduler of Kubernetes on loopback, and its controllers on request. No kubelet runs.</summary>
internal sealed class ControlPlane : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kubernetes-").FullName;
    private readonly List<TestProcess> _servers = [];
    private readonly string _token = Guid.NewGuid().ToString("N");
    private string _address = "";

    public static string? WhyNot =>
        Tools.WhyNot("kube-apiserver") ?? Tools.WhyNot("kube-scheduler") ?? Tools.WhyNot("etcd") ?? Tools.WhyNot("kubectl");

    private string Connection => $"--kubeconfig={_directory}/config";

    public async Task StartAsync()
    {
        int[] ports = TestPorts.Take(3);
        (string store, string peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        _address = $"https://127.0.0.1:{ports[2]}";
        using RSA accounts = RSA.Create(2048);
        string key = Write("accounts.key", accounts.ExportRSAPrivateKeyPem());
        Write("config", $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: test, cluster: { server: "{{_address}}", certificate-authority: apiserver.crt } }]
            users: [{ name: test, user: { token: "{{_token}}" } }]
            contexts: [{ name: test, context: { cluster: test, user: test } }]
            current-context: test
            """);
        Start(
            "etcd", $"--data-dir={_directory}/etcd", $"--listen-client-urls={store}", $"--advertise-client-urls={store}",
            $"--listen-peer-urls={peer}", $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}");

        // The two plugins would wait for controllers.
        Start(
            "kube-apiserver", $"--etcd-servers={store}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            $"--secure-port={ports[2]}", "--endpoint-reconciler-type=none", $"--cert-dir={_directory}",
            "--service-cluster-ip-range=10.78.0.0/24", "--anonymous-auth=false",
            $"--token-auth-file={Write("tokens", $"{_token},test,1,system:masters")}", "--service-account-issuer=test",
            $"--service-account-key-file={key}", $"--service-account-signing-key-file={key}",
            "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition");
        await UntilAsync(static _ => true, "label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted");
        Start("kube-scheduler", Connection, "--secure-port=0", "--leader-elect=false");
    }

    /// <summary>Starts the controllers that a StatefulSet needs, and adds machines with a volume each.</summary>
    public async Task StartControllersAsync(int machines)
    {
        Start(
            "kube-controller-manager", Connection, "--secure-port=0", "--leader-elect=false",
            $"--flex-volume-plugin-dir={_directory}/plugins",
            "--controllers=statefulset,disruption,persistentvolume-binder,pvc-protection");
        IEnumerable<string> objects = Enumerable.Range(0, machines).Select(number => $$"""
            ---
            apiVersion: v1
            kind: Node
            metadata: { name: machine-{{number}}, labels: { kubernetes.io/hostname: machine-{{number}} } }
            status: { capacity: { cpu: 8, memory: 16Gi, pods: 100 } }
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: { name: volume-{{number}} }
            spec: { capacity: { storage: 10Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /unused } }
            """);
        await TestProcess.SucceedAsync(Kubectl("create", "-f", Write("machines", string.Join('\n', objects))));
    }

    /// <summary>A client of the API server, for callers that ask too often for kubectl.</summary>
    public HttpClient Connect()
    {
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(Path.Combine(_directory, "apiserver.crt"));
        return new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new Uri(_address),
            DefaultRequestHeaders = { Authorization = new("Bearer", _token) },
        };
    }

    public string[] Kubectl(params string[] arguments) => ["kubectl", Connection, $"--cache-dir={_directory}/cache", .. arguments];

    /// <summary>Repeats a command of kubectl until it succeeds and prints what is wanted.</summary>
    public async Task<string> UntilAsync(Predicate<string> isWanted, params string[] arguments)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            (int exitCode, string printed) = await TestProcess.RunAsync(Kubectl(arguments));
            if (exitCode == 0 && isWanted(printed))
            {
                return printed;
            }

            Assert.All(_servers, static server => Assert.False(server.HasExited, server.Printed));
            Assert.True(Stopwatch.GetElapsedTime(start) < TestProcess.Deadline * 5, printed);
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    /// <returns>The path of the file.</returns>
    public string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(_directory, name), text);
        return Path.Combine(_directory, name);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(static server => server.DisposeAsync().AsTask()));
        Directory.Delete(_directory, recursive: true);
    }

    private void Start(params string[] command) => _servers.Add(new TestProcess(command));
}
