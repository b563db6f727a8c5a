namespace RaftOrleans.SystemTests;

/// <summary>An application runs under <c>dotnet watch</c>. In its source, <c>«old|new»</c> stands for one edit.</summary>
[Collection(nameof(Alone))]
[Tier(Tier.Long)]
public sealed class HotReloadTests : IDisposable
{
    private const string Program = """
        using Orleans;
        using Orleans.Runtime;
        using Orleans.Storage;

        [assembly: ApplicationPart("Orleans.Runtime"), ApplicationPart("Orleans.Core"), ApplicationPart("RaftOrleans.Grains")]
        [assembly: System.Reflection.Metadata.MetadataUpdateHandler(typeof(BeforeReport))]

        var builder = WebApplication.CreateBuilder(args);
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<OfCommand>("command").AddRaftGroup<OfState>("state").AddRaftGroup<OfQuery>("query")
            .AddRaftGroup<OfResult>("result").AddRaftGroup<OfSubtype>("subtype").AddRaftGroup<OfCode>("code")
            .AddRaftGroup<OfAttribute>("attribute").AddRaftGroup<OfEarly>("early");
        builder.Services.Configure<Orleans.Serialization.Configuration.TypeManifestOptions>(types => types.AllowAllTypes = true);
        var app = builder.Build();
        BeforeReport.Call = async what =>
        {
            try { return $"{await new Calls(app.Services).Call(what)}"; }
            catch (Exception failure) { return failure.Message; }
        };
        app.MapGet("/{what}", async (string what) => BeforeReport.Answers.GetValueOrDefault(what) ?? await BeforeReport.Call(what));
        app.Run();

        // .NET calls ClearCache when the edited code already runs, and before it reports the reload.
        public static class BeforeReport
        {
            public static Func<string, Task<string>> Call;
            public static Dictionary<string, string> Answers = [];

            public static void ClearCache(Type[] _) =>
                Answers = new[] { "early", "early-grain" }.ToDictionary(what => what, what => Call(what).Result);
        }

        public partial class Calls(IServiceProvider services)
        {
            IRaftGroup<T> Group<T>() where T : class, new() => services.GetRequiredService<IRaftGroup<T>>();

            async Task<int> Store<T>(T value, Func<T, int> show)
            {
                var (storage, id) = (services.GetRequiredKeyedService<IGrainStorage>("Default"), GrainId.Create("t", $"{Guid.NewGuid()}"));
                var state = new GrainState<T>(value);
                await storage.WriteStateAsync("s", id, state);
                await storage.ReadStateAsync("s", id, state);
                return show(state.State);
            }

            async Task<int> SumOf(Task<Receipt> receipt) => (await receipt).Sum;
        }
        """;

    private const string Types = """
        public partial class Calls
        {
            public Task<int> Call(string what) => what switch
            {
                "command" => Group<OfCommand>().SendAsync(new Pay([new Line { Amount = 10«|, Tip = 3» }])),
                "state" => Group<OfState>().SendAsync(new Touch()),
                "query" => Group<OfQuery>().AskAsync(new Price { Amount = 10«|, Tip = 3» }),
                "result" => SumOf(Group<OfResult>().SendAsync(new Bill())),
                "subtype" => Group<OfSubtype>().SendAsync(new Use(new «Cash|Card»())),
                "code" => Group<OfCode>().SendAsync(new Touch()),
                "grain" => Store(new Cart { Items = [new Book { Amount = 10«|, Tip = 3» }] }, cart => ((Book)cart.Items[0]).Sum),
                "attribute" => Group<OfAttribute>().SendAsync(new Mark { Amount = «10|13» }),
                "early" => Group<OfEarly>().SendAsync(new Rush { Amount = 10«|, Tip = 3» }),
                "early-grain" => Store(new Slip { Amount = 10«|, Tip = 3» }, slip => slip.Sum),
                "grain-code" => Store(new Note { Amount = 10 }, note => note.Sum),
                _ => Task.FromResult(«10|13»),
            };
        }

        public record Touch : ICommand<int>;
        public class Line { public int Amount { get; init; } «|public int Tip { get; init; }» }
        public record Pay(List<Line> Lines) : ICommand<int>;
        public class OfCommand : IApply<Pay, int> { public int Apply(Pay pay, long index) => pay.Lines[0].Amount«| + pay.Lines[0].Tip»; }
        public class Entity { «|public int Tip;» }
        public class OfState : Entity, IApply<Touch, int> { public int Apply(Touch touch, long index) => 10«| + (Tip = 3)»; }
        public class Price : IQuery<int> { public int Amount«|, Tip»; }
        public class OfQuery : IAnswer<Price, int> { public int Answer(Price price) => price.Amount«| + price.Tip»; }
        public class Receipt { public int Amount«|, Tip»; public int Sum => Amount«| + Tip»; }
        public record Bill : ICommand<Receipt>;
        public class OfResult : IApply<Bill, Receipt> { public Receipt Apply(Bill bill, long index) => new() { Amount = 10«|, Tip = 3» }; }
        public abstract class Means;
        public class Cash : Means;
        «|public class Card : Means;»
        public record Use(Means Means) : ICommand<int>;
        public class OfSubtype : IApply<Use, int> { public int Apply(Use use, long index) => use.Means is Cash ? 10 : 13; }
        public class OfCode : IApply<Touch, int> { «|int Tip => 3;» public int Apply(Touch touch, long index) => 10«| + Tip»; }
        public class Mark : ICommand<int> { «|[System.ComponentModel.Description("")]» public int Amount { get; init; } }
        public class OfAttribute : IApply<Mark, int> { public int Apply(Mark mark, long index) => mark.Amount; }
        public class Rush : ICommand<int> { public int Amount { get; init; } «|public int Tip { get; init; }» }
        public class OfEarly : IApply<Rush, int> { public int Apply(Rush rush, long index) => rush.Amount«| + rush.Tip»; }
        public class Slip { public int Amount { get; set; } «|public int Tip { get; set; }» public int Sum => Amount«| + Tip»; }
        public class Cart { public List<object> Items { get; set; } }
        public class Book { public int Amount { get; set; } «|public int Tip { get; set; }» public int Sum => Amount«| + Tip»; }
        public class Note { public int Amount { get; set; } public int Sum => Amount«| + 3»; }
        """;

    private static readonly string[] ChangedData =
        ["command", "state", "query", "result", "subtype", "grain", "attribute", "early", "early-grain"];

    private static readonly string[] ChangedCode = ["code", "grain-code"];

    private readonly string _top = Directory.CreateTempSubdirectory("reload-").FullName;
    private readonly int[] _ports = TestPorts.Take(3);

    private string Sources => Path.Combine(_top, "app");

    [Fact]
    public async Task Changed_data_is_refused_until_a_restart_and_changed_code_just_runs()
    {
        CreateProject();
        await using (TestProcess watch = Start("watch", "--non-interactive", "--verbose"))
        {
            await watch.ReadyAsync();
            await ExpectAsync(watch, [.. ChangedData, .. ChangedCode], "^10$");
            await watch.UntilAsync(() => watch.Printed.Contains("Waiting for changes", StringComparison.Ordinal), "the files are watched");

            WriteTypes(isEdited: true);

            await watch.UntilAsync(() => watch.Printed.Contains("changes applied", StringComparison.Ordinal), "the edit is applied");
            await ExpectAsync(watch, ChangedData, "hot reload.*restart the application");
            await ExpectAsync(watch, ChangedCode, "^13$");
        }

        await using TestProcess restarted = Start("run");
        await restarted.ReadyAsync();
        await ExpectAsync(restarted, [.. ChangedData, .. ChangedCode], "^13$");
    }

    public void Dispose() => Directory.Delete(_top, recursive: true);

    private static async Task ExpectAsync(TestProcess application, string[] calls, string answer)
    {
        string[] answers = await Task.WhenAll(calls.Select(call => application.Client.GetStringAsync(new Uri(call, UriKind.Relative))));
        Assert.All(calls.Zip(answers), call => Assert.Matches(answer, call.Second));
    }

    private void CreateProject()
    {
        string libraries = RepositoryTop.OutputOf("RaftOrleans.RegisterSilo");
        Directory.CreateDirectory(Sources);
        File.WriteAllText(Path.Combine(Sources, "Shop.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RunAnalyzers>false</RunAnalyzers>
                <UseSharedCompilation>false</UseSharedCompilation>
                <StaticWebAssetsEnabled>false</StaticWebAssetsEnabled>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{libraries}/*.dll" Exclude="{libraries}/RaftOrleans.RegisterSilo.dll" />
                <Using Include="RaftOrleans" />
              </ItemGroup>
            </Project>
            """);
        File.WriteAllText(Path.Combine(Sources, "Program.cs"), Program);
        WriteTypes(isEdited: false);
    }

    private void WriteTypes(bool isEdited) => File.WriteAllText(
        Path.Combine(Sources, "Types.cs"),
        string.Concat(Types.Split('«', '»').Select((part, at) => at % 2 == 0 ? part : part.Split('|')[isEdited ? 1 : 0])));

    private TestProcess Start(params string[] command) => new(
        ["dotnet", .. command],
        Sources,
        environment:
        [
            ("ASPNETCORE_URLS", $"http://127.0.0.1:{_ports[0]}"), ("Raft__Port", $"{_ports[1]}"), ("Raft__GatewayPort", $"{_ports[2]}"),
            ("DOTNET_ENVIRONMENT", "Development"), ("XDG_DATA_HOME", _top), ("Orleans__GrainStorage__Default__ProviderType", "Raft"),

            // Only Linux lets a test move the user's application data.
            ("Raft__AllowInMemory", $"{!OperatingSystem.IsLinux()}"),
            ("DOTNET_WATCH_SUPPRESS_BROWSER_REFRESH", "1"), ("DOTNET_CLI_UI_LANGUAGE", "en"), ("MSBUILDDISABLENODEREUSE", "1"),
        ]);
}
