using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Providers;

public sealed class ChosenSerializerTests : IDisposable
{
    private readonly WatchedLog _log = new();

    private static IActivatorProvider Activators => Serializers.Services.GetRequiredService<IActivatorProvider>();

    [Theory]
    [InlineData("json", "binary")]
    [InlineData("json", "plain")]
    [InlineData("json", "json")]
    [InlineData("plain", "binary")]
    [InlineData("binary", "plain")]
    public void Each_state_is_read_by_the_serializer_that_has_written_it(string earlier, string chosen)
    {
        Check(Purse.WithHat(), static purse => $"{purse}");
        Check(new List<string> { "hat", "$id" }, static items => string.Join('+', items));
        Check(new Dictionary<string, int> { ["hat"] = 2 }, static items => string.Join('+', items));
        Check(42, static number => $"{number}");
        Check("hat", static text => text);

        void Check<T>(T state, Func<T, string> show)
        {
            ChosenSerializer both = Both(earlier, chosen, ClusterVersions.Conventions);
            (IGrainStorageSerializer old, IGrainStorageSerializer next) = (Serializers.Named(earlier), Serializers.Named(chosen));
            Assert.Equal(show(old.Deserialize<T>(old.Serialize(state))!), show(both.Deserialize<T>(old.Serialize(state))!));
            Assert.Equal(show(next.Deserialize<T>(next.Serialize(state))!), show(both.Deserialize<T>(both.Serialize(state))!));
            Assert.Equal(next.Serialize(state).ToArray(), ChosenSerializer.WithoutMark(both.Serialize(state)).ToArray());
        }
    }

    [Theory]
    [InlineData("binary")]
    [InlineData("plain")]
    public void A_usual_state_has_the_bytes_that_another_provider_would_store(string chosen) => Assert.Equal(
        Serializers.Named(chosen).Serialize(Purse.WithHat()).ToArray(),
        Both("json", chosen, ClusterVersions.Conventions).Serialize(Purse.WithHat()).ToArray());

    [Fact]
    public void Before_its_version_it_writes_what_an_earlier_program_reads_and_says_so_once()
    {
        ChosenSerializer both = Both("json", "binary", ClusterVersions.Conventions - 1);

        both.Serialize(Purse.WithHat());

        Assert.Equal(Serializers.Named("json").Serialize(Purse.WithHat()).ToArray(), both.Serialize(Purse.WithHat()).ToArray());
        Assert.Contains("raft upgrade finish", Assert.Single(_log.Take()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_class_that_only_the_earlier_serializer_can_write_keeps_working()
    {
        ChosenSerializer both = Both("json", "binary", ClusterVersions.Conventions);

        Assert.Equal(7, both.Deserialize<WithoutCodec>(both.Serialize(new WithoutCodec { Number = 7 }))!.Number);
        Assert.Contains(nameof(WithoutCodec), Assert.Single(_log.Take()), StringComparison.Ordinal);
    }

    public void Dispose() => _log.Dispose();

    private ChosenSerializer Both(string earlier, string chosen, int version) =>
        new("Default", Serializers.Named(chosen), Serializers.Named(earlier), Activators, _log)
        {
            EarlierWritesJson = earlier == "json",
            Version = () => version,
        };

    private sealed class WithoutCodec
    {
        public int Number { get; init; }
    }
}
