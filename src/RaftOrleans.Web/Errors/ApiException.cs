using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Answers a request with a problem (RFC 9457).</summary>
/// <param name="status">The HTTP status.</param>
/// <param name="detail">One or two sentences for a person: what is wrong, and what to do.</param>
/// <param name="field">The field of the request that is wrong, or null where it is not one field.</param>
internal sealed class ApiException(int status, string detail, string? field = null) : Exception(detail), IDiagnosed
{
    public ApiException(int status, Diagnostic diagnostic, string? field = null)
        : this(status, diagnostic.ToString(), field) => Diagnostic = diagnostic;

    public Diagnostic? Diagnostic { get; init; }

    public int Status { get; } = status;

    /// <summary>The field of the request that is wrong, or null.</summary>
    public string? Field { get; } = field;

    /// <summary>Whether the same request may succeed a moment later; the answer then has <c>Retry-After</c>.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Further members of the problem, by name.</summary>
    public IReadOnlyDictionary<string, object?> Members { get; init; } = new Dictionary<string, object?>();

    public static ApiException Invalid(string field, string detail) => new(StatusCodes.Status400BadRequest, detail, field);

    public static ApiException Unavailable(string detail) => new(StatusCodes.Status503ServiceUnavailable, detail) { IsTransient = true };

    public static ApiException Unavailable(Diagnostic diagnostic) =>
        new(StatusCodes.Status503ServiceUnavailable, diagnostic) { IsTransient = true };

    public ApiException WithCause(string cause) => With(Diagnostic.Of(this) with { Cause = cause });

    public ApiException With(Diagnostic words) => new(Status, words, Field) { IsTransient = IsTransient, Members = Members };

    public ApiException With(string member, object? value) =>
        new(Status, Message, Field)
        {
            Diagnostic = Diagnostic,
            IsTransient = IsTransient,
            Members = new Dictionary<string, object?>(Members) { [member] = value },
        };
}

internal static class LabFailures
{
    /// <summary>The answer to a request that the lab could not serve, with the lab's message, which is written for people.</summary>
    public static ApiException ToApi(this LabException failure) =>
        new(StatusOf(failure.Reason), failure.Message, failure.Reason == LabFailure.SessionExpired ? "session" : null)
        {
            Diagnostic = failure.Diagnostic,
            IsTransient = failure.Reason == LabFailure.Unavailable,
        };

    private static int StatusOf(LabFailure reason) => reason switch
    {
        LabFailure.Invalid => StatusCodes.Status400BadRequest,
        LabFailure.NotFound => StatusCodes.Status404NotFound,
        LabFailure.Conflict => StatusCodes.Status409Conflict,
        LabFailure.Unsupported => StatusCodes.Status501NotImplemented,
        LabFailure.Unavailable => StatusCodes.Status503ServiceUnavailable,
        LabFailure.SessionExpired => StatusCodes.Status410Gone,
        LabFailure.TimedOut => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };
}

/// <summary>Writes problem details (RFC 9457).</summary>
internal static class Problem
{
    public const string ContentType = "application/problem+json";

    private const string RetryAfterSeconds = "1";

    public static Task WriteAsync(HttpContext context, ApiException failure)
    {
        // "about:blank" says that the status tells the kind of problem (RFC 9457, section 4.2.1), and the title is then its phrase.
        Dictionary<string, object?> members = new(StringComparer.Ordinal)
        {
            ["type"] = "about:blank",
            ["title"] = ReasonPhrases.GetReasonPhrase(failure.Status),
            ["status"] = failure.Status,
            ["detail"] = InNames(failure.Message),
            ["reason"] = Names.Of(failure.Diagnostic?.Code ?? FailureCode.Other),
        };
        if (failure.Diagnostic is { } parts)
        {
            (members["what"], members["cause"], members["hint"]) = (InNames(parts.What), InNames(parts.Cause), InNames(parts.Hint));
        }

        if (failure.Field is not null)
        {
            members["field"] = failure.Field;
        }

        foreach ((string name, object? value) in failure.Members)
        {
            members[name] = (name, value) switch
            {
                ("leader" or "node", string node) when context.HasNumberedNodes => NodeId.Parse(node).Number,
                ("error", string sentence) => InNames(sentence),
                _ => value,
            };
        }

        context.Response.StatusCode = failure.Status;
        if (failure.IsTransient)
        {
            context.Response.Headers[HeaderNames.RetryAfter] = RetryAfterSeconds;
        }

        return context.Response.WriteAsJsonAsync(members, ApiJson.Options, ContentType, CancellationToken.None);

        string? InNames(string? sentence) => sentence is null ? null : Names.InSentence(sentence, context.HasNumberedNodes);
    }
}
