using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Orleans.Serialization;

namespace RaftOrleans.Grains.Tests.Providers;

public sealed class LostMembersTests : IDisposable
{
    private readonly WatchedLog _log = new();
    private readonly DefaultJson _json;

    public LostMembersTests() => _json = new DefaultJson(
        "Default", Serializers.Named("json"), new OrleansJsonSerializerOptions().JsonSerializerSettings, _log);

    [Theory]
    [InlineData("Credit", "Account")]
    [InlineData("InList", "Listed")]
    [InlineData("InMap", "Mapped")]
    [InlineData("InDerived", "Derived")]
    public void A_stored_member_that_its_class_lacks_is_named_once_with_that_class(string member, string type)
    {
        string stored = $"{_json.Serializer.Serialize(Account.Full())}".Replace($"\"{member}\"", "\"Balance\"", StringComparison.Ordinal);

        _json.CheckMembers(new BinaryData(stored), typeof(Account));
        _json.CheckMembers(new BinaryData(stored), typeof(Account));

        Assert.Matches($@"^Warning: .*'Balance', which \S+\+{type} lacks", Assert.Single(_log.Take()));
    }

    [Theory]
    [InlineData("Credit")]
    [InlineData("credit")]
    public void A_state_that_its_classes_read_whole_causes_no_warning(string name)
    {
        string stored = $"{_json.Serializer.Serialize(Account.Full())}".Replace("Credit", name, StringComparison.Ordinal);

        _json.CheckMembers(new BinaryData(stored), typeof(Account));

        Assert.Equal(100, _json.Serializer.Deserialize<Account>(new BinaryData(stored))!.Credit);
        Assert.Empty(_log.Take());
    }

    [Theory]
    [InlineData(nameof(Closed.Private), 1)]
    [InlineData(nameof(Closed.GetOnly), 1)]
    [InlineData(nameof(Closed.FromConstructor), 0)]
    public void A_stored_member_that_its_class_cannot_set_is_named_too(string member, int warnings)
    {
        _json.CheckMembers(new BinaryData($$"""{"{{member}}":1}"""), typeof(Closed));

        Assert.Equal(warnings, _log.Take().Count(line => line.Contains($"'{member}'", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_state_that_cannot_be_searched_is_named_once()
    {
        _json.CheckMembers("{Credit:NaN}"u8, typeof(Account));
        _json.CheckMembers("{Credit:NaN}"u8, typeof(Account));

        Assert.Contains("cannot check", Assert.Single(_log.Take()), StringComparison.Ordinal);
    }

    public void Dispose() => _log.Dispose();

    private sealed record Listed(int InList);

    private sealed record Mapped(int InMap);

    private sealed record Derived(int InDerived);

    private sealed class Closed(int fromConstructor)
    {
        public int Private { get; private set; }

        public int GetOnly { get; }

        public int FromConstructor { get; } = fromConstructor;
    }

    private sealed class Open
    {
        [JsonExtensionData]
        public Dictionary<string, JToken> Rest { get; } = [];
    }

    private sealed class Account
    {
        public long Credit { get; init; }

        public bool IsComputed => Credit > 0;

        public List<Listed> List { get; init; } = [];

        public Dictionary<string, Mapped[]> Map { get; init; } = [];

        public object? Any { get; init; }

        public Open? Open { get; init; }

        public JObject? Raw { get; init; }

        public byte[] Bytes { get; init; } = [];

        public Account? Self { get; set; }

        public static Account Full()
        {
            Account account = new()
            {
                Credit = 100,
                List = [new(1)],
                Map = { ["key"] = [new(2)] },
                Any = new Derived(3),
                Open = new Open { Rest = { ["free"] = 4 } },
                Raw = new JObject { ["free"] = 5 },
                Bytes = [6],
            };
            return account.Self = account;
        }
    }
}
