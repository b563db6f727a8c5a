using System.Net.Http.Headers;

namespace RaftOrleans.SystemTests;

/// <summary>Clients that common generators make from the OpenAPI document of a running host, with their default options.</summary>
[Tier(Tier.Long)]
public sealed class GeneratedClientTests
{
    private const string Token = "the-token-of-the-generated-clients";

    private static readonly string[] Values =
        ["4242", "-1.5", "\"text\"", "true", "false", "null", "[1,\"a\",null]", """{"a":{"b":[2]}}"""];

    [ToolFact("nswag")]
    public Task A_client_of_NSwag_reads_the_status_and_writes_and_reads_values_of_every_kind() => CheckAsync(
        ["nswag", "openapi2csclient", "/input:api.json", "/output:Client.cs", "/namespace:Api", "/classname:Client",
            "/operationGenerationMode:SingleClientFromOperationId"],
        """<PackageReference Include="Newtonsoft.Json" Version="13.0.4" />""",
        """
        using Newtonsoft.Json;

        HttpClient http = new() { DefaultRequestHeaders = { Authorization = new("Bearer", args[1]) } };
        Api.Client client = new(http) { BaseUrl = args[0] };
        Print((await client.Get_api_statusAsync(null)).Nodes.First().Node_id);
        Print((await client.Get_api_groups_group_statusAsync("numbered", null)).Nodes.First().Node_id);
        foreach (string value in args[2..])
        {
            await client.Post_api_setAsync(null, new() { Key = "a key", Value = JsonConvert.DeserializeObject(value) });
            Print((await client.Get_api_get_keyAsync("a key", null, null, null, null, null, null)).Value);
        }

        await client.Post_api_setAsync(null, new() { Key = "..", Value = "in no path" });
        Print((await client.Get_api_getAsync(null, null, null, null, null, key: "..")).Value);
        try
        {
            await client.Get_api_groups_group_healthAsync("missing", null);
        }
        catch (Api.ApiException<Api.ProblemDetails> failure)
        {
            Print(failure.Result.Status);
        }

        static void Print(object value) => Console.WriteLine(JsonConvert.SerializeObject(value));
        """);

    [ToolFact("kiota")]
    public Task A_client_of_Kiota_reads_the_status_and_writes_and_reads_values_of_every_kind() => CheckAsync(
        ["env", "DOTNET_ROLL_FORWARD=Major", "KIOTA_OFFLINE_ENABLED=true", "KIOTA_CLI_TELEMETRY_OPTOUT=true",
            "kiota", "generate", "--language", "CSharp", "--openapi", "api.json", "--output", "Client"],
        """<PackageReference Include="Microsoft.Kiota.Bundle" Version="2.1.2" />""",
        """
        using System.Text.Json;
        using Microsoft.Kiota.Abstractions.Authentication;
        using Microsoft.Kiota.Abstractions.Serialization;
        using Microsoft.Kiota.Bundle;
        using Microsoft.Kiota.Serialization.Json;

        ApiSdk.ApiClient client = new(
            new DefaultRequestAdapter(new BaseBearerTokenAuthenticationProvider(new Token(args[1]))) { BaseUrl = args[0] });
        await PrintAsync((await client.Api.Status.GetAsync()).Nodes[0].NodeId);
        await PrintAsync((await client.Api.Groups["numbered"].Status.GetAsync()).Nodes[0].NodeId);
        foreach (string value in args[2..])
        {
            UntypedNode node = new JsonParseNode(JsonElement.Parse(value)).GetObjectValue(UntypedNode.CreateFromDiscriminatorValue);
            await client.Api.Set.PostAsync(new() { Key = "a key", Value = node ?? new UntypedNull() });
            await PrintAsync((await client.Api.GetPath["a key"].GetAsync()).Value);
        }

        await client.Api.Set.PostAsync(new() { Key = "..", Value = new UntypedString("in no path") });
        await PrintAsync((await client.Api.GetPath.GetAsync(request => request.QueryParameters.Key = "..")).Value);
        try
        {
            await client.Api.Groups["missing"].Health.GetAsync();
        }
        catch (ApiSdk.Models.ProblemDetails failure)
        {
            Console.WriteLine(failure.ResponseStatusCode);
        }

        static async Task PrintAsync(UntypedNode value) =>
            Console.WriteLine(value is null ? "null" : await KiotaJsonSerializer.SerializeAsStringAsync(value));

        sealed class Token(string token) : IAccessTokenProvider
        {
            public AllowedHostsValidator AllowedHostsValidator { get; } = new();

            public Task<string> GetAuthorizationTokenAsync(Uri uri, Dictionary<string, object> context, CancellationToken cancellation) =>
                Task.FromResult(token);
        }
        """);

    private static async Task CheckAsync(string[] generate, string package, string program)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("generated-client-");
        try
        {
            await using TestProcess host = Programs.StartSimulated("", "{}", ("RAFT_Http__Token", Token));
            string address = await host.ReadyAsync();
            host.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
            using HttpResponseMessage created =
                await host.Client.PostAsJsonAsync("/api/groups", new { name = "numbered", numbered_nodes = true });
            created.EnsureSuccessStatusCode();
            await WriteAsync("api.json", await host.Client.GetStringAsync("/openapi/v1.json"));
            await WriteAsync("Program.cs", program);
            await WriteAsync("App.csproj", $"""
                <Project Sdk="Microsoft.NET.Sdk">
                  <PropertyGroup>
                    <OutputType>Exe</OutputType>
                    <TargetFramework>net11.0</TargetFramework>
                    <ImplicitUsings>enable</ImplicitUsings>
                    <RunAnalyzers>false</RunAnalyzers>
                    <NuGetAudit>false</NuGetAudit>
                  </PropertyGroup>
                  <ItemGroup>{package}</ItemGroup>
                </Project>
                """);

            await TestProcess.SucceedAsync(generate, folder.FullName);
            await TestProcess.SucceedAsync(["dotnet", "build", "--output", "out", "--disable-build-servers"], folder.FullName);
            string printed =
                await TestProcess.SucceedAsync(["dotnet", "out/App.dll", address.TrimEnd('/'), Token, .. Values], folder.FullName);

            Assert.Equal(["\"n1\"", "1", .. Values, "\"in no path\"", "404"], printed.Split('\n'));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Task WriteAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(folder.FullName, name), text);
    }
}
