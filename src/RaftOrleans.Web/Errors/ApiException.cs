using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>Answers a request with a problem (RFC 9457).</summary>
/// <param name="status">The HTTP status.</param>
/// <param name="detail">One or two sentences for a person: what is wrong, and what to do.</param>
/// <param name="field">The field of the request that is wrong, or null where it is not one field.</param>
internal sealed class ApiException(int status, string detail, string? field = null) : Exception(detail)
{
    public int Status { get; } = status;

    /// <summary>The field of the request that is wrong, or null.</summary>
    public string? Field { get; } = field;

    /// <summary>Whether the same request may succeed a moment later; the answer then has <c>Retry-After</c>.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Further members of the problem, by name.</summary>
    public IReadOnlyDictionary<string, object?> Members { get; init; } = new Dictionary<string, object?>();

    public static ApiException Invalid(string field, string detail) => new(StatusCodes.Status400BadRequest, detail, field);

    public static ApiException Unavailable(string detail) => new(StatusCodes.Status503ServiceUnavailable, detail) { IsTransient = true };

    public ApiException With(string member, object? value) =>
        new(Status, Message, Field)
        {
            IsTransient = IsTransient,
            Members = new Dictionary<string, object?>(Members) { [member] = value },
        };
}

internal static class LabFailures
{
    /// <summary>The answer to a request that the lab could not serve, with the lab's message, which is written for people.</summary>
    public static ApiException ToApi(this LabException failure) => failure.Reason switch
    {
        LabFailure.Invalid => new ApiException(StatusCodes.Status400BadRequest, failure.Message),
        LabFailure.NotFound => new ApiException(StatusCodes.Status404NotFound, failure.Message),
        LabFailure.Conflict => new ApiException(StatusCodes.Status409Conflict, failure.Message),
        LabFailure.Unsupported => new ApiException(StatusCodes.Status501NotImplemented, failure.Message),
        LabFailure.Unavailable => ApiException.Unavailable(failure.Message),
        LabFailure.SessionExpired => new ApiException(StatusCodes.Status410Gone, failure.Message, "session"),
        LabFailure.TimedOut => new ApiException(StatusCodes.Status504GatewayTimeout, failure.Message),
        _ => new ApiException(StatusCodes.Status500InternalServerError, failure.Message),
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
        };

        if (failure.Field is not null)
        {
            members["field"] = failure.Field;
        }

        foreach ((string name, object? value) in failure.Members)
        {
            members[name] = (name, value) switch
            {
                ("leader", string leader) when context.HasNumberedNodes => NodeId.Parse(leader).Number,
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

        string InNames(string sentence) => context.HasNumberedNodes ? NumberedNodes.InSentence(sentence) : sentence;
    }
}
