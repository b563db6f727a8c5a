using System.Diagnostics;
using System.Security.Cryptography;

namespace RaftOrleans.SystemTests.Deployment;

/// <summary>The API server and the scheduler of Kubernetes on loopback. No controller or kubelet runs.</summary>
internal sealed class ControlPlane : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kubernetes-").FullName;
    private readonly List<TestProcess> _servers = [];

    public static string? WhyNot =>
        Tools.WhyNot("kube-apiserver") ?? Tools.WhyNot("kube-scheduler") ?? Tools.WhyNot("etcd") ?? Tools.WhyNot("kubectl");

    private string Connection => $"--kubeconfig={_directory}/config";

    public async Task StartAsync()
    {
        string token = Guid.NewGuid().ToString("N");
        int[] ports = TestPorts.Take(3);
        (string store, string peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        using RSA accounts = RSA.Create(2048);
        string key = Write("accounts.key", accounts.ExportRSAPrivateKeyPem());
        Write("config", $$"""
            apiVersion: v1
            kind: Config
            clusters: [{ name: test, cluster: { server: "https://127.0.0.1:{{ports[2]}}", certificate-authority: apiserver.crt } }]
            users: [{ name: test, user: { token: "{{token}}" } }]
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
            $"--token-auth-file={Write("tokens", $"{token},test,1,system:masters")}", "--service-account-issuer=test",
            $"--service-account-key-file={key}", $"--service-account-signing-key-file={key}",
            "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition");
        await UntilAsync(static _ => true, "label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted");
        Start("kube-scheduler", Connection, "--secure-port=0", "--leader-elect=false");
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
