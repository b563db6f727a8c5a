using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>A founder as others ask it: the one in this process, or one on another machine.</summary>
internal interface IFounder
{
    /// <exception cref="FounderAwayException">The founder cannot be reached, and has certainly not got the question.</exception>
    /// <exception cref="IOException">It may have got the question.</exception>
    Task<FounderAnswer> AskAsync(FounderQuestion question, CancellationToken cancellation);
}

/// <summary>A question to a founder, or to its node.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "question")]
[JsonDerivedType(typeof(WhoQuestion), "who")]
[JsonDerivedType(typeof(CommandsQuestion), "commands")]
[JsonDerivedType(typeof(ProbeQuestion), "probe")]
[JsonDerivedType(typeof(LeaderQuestion), "leader")]
[JsonDerivedType(typeof(ReadQuestion), "read")]
[JsonDerivedType(typeof(StatusQuestion), "status")]
[JsonDerivedType(typeof(SeatsQuestion), "seats")]
[JsonDerivedType(typeof(OfferQuestion), "offer")]
[JsonDerivedType(typeof(PieceQuestion), "piece")]
internal abstract record FounderQuestion
{
    /// <remarks>The records are rare in messages and often grow a field, so they are JSON.</remarks>
    private static readonly JsonSerializerOptions Json = new()
    {
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    public static byte[] ToBytes<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Json);

    /// <exception cref="JsonException">It is something else.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<T>(bytes.Span, Json) ?? throw new JsonException("null");
}

/// <summary>Asks a founder who it is, and tells it who asks. See <see cref="Founding"/>.</summary>
internal sealed record WhoQuestion(FounderIdentity Asker) : FounderQuestion;

/// <summary>Asks a founder for its table of seats. See <see cref="SeatDirectory"/>.</summary>
internal sealed record SeatsQuestion(SeatTable Told) : FounderQuestion;

/// <summary>Proposes commands; see <see cref="CommandBatch"/>.</summary>
internal sealed record CommandsQuestion(ReadOnlyMemory<byte>[] Commands, CommandHeader[]? Headers) : FounderQuestion;

/// <summary>Asks who leads.</summary>
internal sealed record ProbeQuestion : FounderQuestion;

/// <summary>Asks the leader for something else.</summary>
internal sealed record LeaderQuestion(LeaderRequest Request) : FounderQuestion;

internal sealed record ReadQuestion(ReadOnlyMemory<byte> Query, ReadConsistency Consistency, TimeSpan MaxAge, long MinIndex) : FounderQuestion;

internal sealed record StatusQuestion : FounderQuestion;

/// <summary>Calls <see cref="StateDonor.OfferAsync"/>. A founder with the files of another group offers nothing.</summary>
internal sealed record OfferQuestion(long Group, int Asker, long Index, long Term) : FounderQuestion;

/// <summary>Calls <see cref="StateDonor.ReadAsync"/>.</summary>
internal sealed record PieceQuestion(int Asker, long Index, long Offset) : FounderQuestion;

/// <summary>The answer: the part that was asked for.</summary>
internal sealed record FounderAnswer
{
    public FounderIdentity? Who { get; init; }

    public SeatTable? Seats { get; init; }

    public ProposalReply[]? Proposals { get; init; }

    public LeaderView? View { get; init; }

    public ReadReply? Read { get; init; }

    public NodeStatus? Status { get; init; }

    /// <summary>An offer or a piece of a state.</summary>
    public byte[]? State { get; init; }
}

/// <summary>A founder's connection cannot be made.</summary>
internal sealed class FounderAwayException(string message, Exception? inner = null) : IOException(message, inner);
