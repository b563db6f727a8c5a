using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Playwright;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The service worker of the static site, with a site of one page, in a folder that holds other files too.</summary>
public sealed class ServiceWorkerTests : IDisposable
{
    private const string Register = "() => navigator.serviceWorker.register('service-worker.js').then(() => navigator.serviceWorker.ready)"
        + ".then(({ active }) => active.state === 'activated' || new Promise(done => active.onstatechange = () => done(true)))";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("site-");

    [BrowserFact]
    public async Task The_site_answers_only_its_own_files_and_keeps_the_copies_of_other_sites()
    {
        WriteSite("first", version: "1");
        WriteSite("second", version: "2");
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "first", "slides.html"), "slides");
        await using FileServer server = await FileServer.StartAsync(_folder.FullName);
        await using IBrowserContext context = await SharedBrowser.NewContextAsync();
        IPage page = await context.NewPageAsync();
        foreach (string site in (string[])["first", "second"])
        {
            await page.GotoAsync($"{server.Address}{site}/");
            await page.EvaluateAsync(Register);

            // From now on only the browser has the page.
            File.Delete(Path.Combine(_folder.FullName, site, "index.html"));
        }

        foreach ((string path, string text) in new[] { ("first/slides.html", "slides"), ("first/?view=logs", "first"), ("second/index.html", "second") })
        {
            await page.GotoAsync(server.Address + path);
            Assert.Equal(text, await page.InnerTextAsync("body"));
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private void WriteSite(string name, string version)
    {
        string folder = _folder.CreateSubdirectory(name).FullName;
        string hash = $"sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(name)))}";
        string manifest = JsonSerializer.Serialize(new { version, assets = new[] { new { url = "index.html", hash } } });
        File.WriteAllText(Path.Combine(folder, "index.html"), name);
        File.WriteAllText(Path.Combine(folder, "service-worker-assets.js"), $"self.assetsManifest = {manifest};");
        File.Copy(
            Path.Combine(RepositoryTop.Find(), "src", "RaftOrleans.Browser", "wwwroot", "service-worker.published.js"),
            Path.Combine(folder, "service-worker.js"));
    }
}
