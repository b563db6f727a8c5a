namespace RaftOrleans.Grains;

/// <summary>A <see cref="LabException"/> in the answer of a grain call.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.LabException")]
internal readonly record struct LabExceptionSurrogate([property: Id(0)] LabFailure Reason, [property: Id(1)] string Message)
{
    /// <summary>This and the following fields are the <see cref="Diagnostic"/>, if any. Older programs skip them.</summary>
    [Id(2)]
    public string? What { get; init; }

    [Id(3)]
    public string? Cause { get; init; }

    [Id(4)]
    public string? Hint { get; init; }

    [Id(5)]
    public int Code { get; init; }
}

/// <summary>Lets a <see cref="LabException"/> come through a grain call with its reason.</summary>
[RegisterConverter]
internal sealed class LabExceptionConverter : IConverter<LabException, LabExceptionSurrogate>
{
    public LabException ConvertFromSurrogate(in LabExceptionSurrogate surrogate) => surrogate.What is { } what
        ? new(surrogate.Reason, new Diagnostic(what, surrogate.Cause, surrogate.Hint) { Code = (FailureCode)surrogate.Code })
        : new(surrogate.Reason, surrogate.Message);

    public LabExceptionSurrogate ConvertToSurrogate(in LabException value) => value.Diagnostic is { } parts
        ? new(value.Reason, value.Message) { What = parts.What, Cause = parts.Cause, Hint = parts.Hint, Code = (int)parts.Code }
        : new(value.Reason, value.Message);
}

/// <summary>One of the other <see cref="RaftException"/>s, which a grain of the application may pass on to its caller.</summary>
[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.RaftException")]
internal readonly record struct RaftExceptionSurrogate([property: Id(0)] string Group, [property: Id(1)] string Text, [property: Id(2)] int Limit);

[RegisterConverter]
internal sealed class OutcomeUnknownConverter : IConverter<OutcomeUnknownException, RaftExceptionSurrogate>
{
    public OutcomeUnknownException ConvertFromSurrogate(in RaftExceptionSurrogate surrogate) => new(surrogate.Group, surrogate.Text);

    public RaftExceptionSurrogate ConvertToSurrogate(in OutcomeUnknownException value) => new(value.Group, value.Reason, 0);
}

[RegisterConverter]
internal sealed class OverloadedConverter : IConverter<RaftOverloadedException, RaftExceptionSurrogate>
{
    public RaftOverloadedException ConvertFromSurrogate(in RaftExceptionSurrogate surrogate) => new(surrogate.Group, surrogate.Limit);

    public RaftExceptionSurrogate ConvertToSurrogate(in RaftOverloadedException value) => new(value.Group, "", value.Limit);
}

[RegisterConverter]
internal sealed class CommandExceptionConverter : IConverter<RaftCommandException, RaftExceptionSurrogate>
{
    public RaftCommandException ConvertFromSurrogate(in RaftExceptionSurrogate surrogate) => new(surrogate.Text);

    public RaftExceptionSurrogate ConvertToSurrogate(in RaftCommandException value) => new("", value.Message, 0);
}

[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.QuotaExceeded")]
internal readonly record struct QuotaExceededSurrogate([property: Id(0)] string Group, [property: Id(1)] long StateBytes, [property: Id(2)] long QuotaBytes);

[RegisterConverter]
internal sealed class QuotaExceededConverter : IConverter<RaftQuotaExceededException, QuotaExceededSurrogate>
{
    public RaftQuotaExceededException ConvertFromSurrogate(in QuotaExceededSurrogate surrogate) => new(surrogate.Group, surrogate.StateBytes, surrogate.QuotaBytes);

    public QuotaExceededSurrogate ConvertToSurrogate(in RaftQuotaExceededException value) => new(value.Group, value.StateBytes, value.QuotaBytes);
}

[GenerateSerializer]
[Immutable]
[Alias("RaftOrleans.NodeId")]
internal readonly record struct NodeIdSurrogate([property: Id(0)] int Number, [property: Id(1)] int Incarnation);

[RegisterConverter]
internal sealed class NodeIdConverter : IConverter<NodeId, NodeIdSurrogate>
{
    public NodeId ConvertFromSurrogate(in NodeIdSurrogate surrogate) => new(surrogate.Number, surrogate.Incarnation);

    public NodeIdSurrogate ConvertToSurrogate(in NodeId value) => new(value.Number, value.Incarnation);
}
