using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Orleans.Serialization;

namespace RaftOrleans.Grains.Tests.Providers;

public sealed class LostMembersTests : IDisposable
{
    private readonly WatchedLog _log = new();
    private readonly WatchedJson _json;

    public LostMembersTests() => _json = new WatchedJson(
        "Default", Serializers.Named("json"), new LostMembers(new OrleansJsonSerializerOptions().JsonSerializerSettings), _log);

    [Theory]
    [InlineData("Credit", "Account")]
    [InlineData("InList", "Listed")]
    [InlineData("InMap", "Mapped")]
    [InlineData("InDerived", "Derived")]
    public void A_stored_member_that_its_class_lacks_is_named_once_with_that_class(string member, string type)
    {
        string stored = $"{_json.Serialize(Account.Full())}".Replace($"\"{member}\"", "\"Balance\"", StringComparison.Ordinal);

        _json.Deserialize<Account>(new BinaryData(stored));
        _json.Deserialize<Account>(new BinaryData(stored));

        Assert.Matches($@"^Warning: .*'Balance', which \S+\+{type} lacks", Assert.Single(_log.Take()));
    }

    [Theory]
    [InlineData("Credit")]
    [InlineData("credit")]
    public void A_state_that_its_classes_read_whole_causes_no_warning(string name)
    {
        string stored = $"{_json.Serialize(Account.Full())}".Replace("Credit", name, StringComparison.Ordinal);

        Assert.Equal(100, _json.Deserialize<Account>(new BinaryData(stored))!.Credit);
        Assert.Empty(_log.Take());
    }

    public void Dispose() => _log.Dispose();

    private sealed record Listed(int InList);

    private sealed record Mapped(int InMap);

    private sealed record Derived(int InDerived);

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
