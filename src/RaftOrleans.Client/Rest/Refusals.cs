using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Turns failures of HTTP into words that say above all whether a command may have been applied.</summary>
internal static class Refusals
{
    private const string MayHaveBeenApplied = "but the command may have been applied or may still be applied";
    private const int MaxLength = 2_000;

    /// <summary>The server answered with a problem.</summary>
    /// <param name="body">Its text.</param>
    /// <param name="changes">Whether the request was to change something.</param>
    public static RequestException Of(string target, HttpResponseMessage response, string body, bool changes)
    {
        Problem? problem = Read(body);
        if (problem is null && (int)response.StatusCode is 404 or 405 or (>= 300 and < 400))
        {
            return NotRaft(target, response, null);
        }

        string text = problem?.Text ?? $"the server answered {(int)response.StatusCode} {response.ReasonPhrase}";
        if (response.StatusCode == HttpStatusCode.Forbidden)
        {
            // A token would not help: the server refuses the name that it is called by, and says which setting adds one.
            return new RequestException(RequestFailure.Unauthorized, text);
        }

        RequestFailure reason = Reason(response.StatusCode, problem, text, changes);
        bool saysOutcome = text.Contains("may have been applied", StringComparison.OrdinalIgnoreCase)
            || text.Contains("perhaps", StringComparison.Ordinal);
        Diagnostic message = Diagnostic.Parse(text);
        if (reason == RequestFailure.Unknown && !saysOutcome)
        {
            message = message with { What = $"{message.What}, {MayHaveBeenApplied}" };
        }

        // REST clients recognize a follower by the first words of its refusal, which a reader does not need.
        if (reason == RequestFailure.NotLeader && text.Split([": ", " does not lead"], StringSplitOptions.None) is [_, var node, ..])
        {
            message = new Diagnostic($"{node} is not the leader");
        }

        // The text of a held group says what helps.
        string? advice = problem is { IsHeld: true } && reason != RequestFailure.Unknown ? null : Advice(reason, text, problem?.Leader);
        if (reason is RequestFailure.Unknown or RequestFailure.NoLeader)
        {
            // The advice names the same step in the terms of the console.
            if (message.Hint?.Contains("consistency=stale", StringComparison.Ordinal) == true)
            {
                advice = "run `raft status` to see which nodes are down, or read from a running one with --consistency stale and --node";
            }

            message = message with { Hint = null };
        }

        return new RequestException(reason, message.ToString(), advice) { Leader = problem?.Leader };
    }

    /// <summary>There is no server, or the connection broke before the answer came.</summary>
    public static RequestException Of(ConnectionSettings settings, Exception error, bool changes)
    {
        bool isNotSent = error is HttpRequestException
        {
            HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        };
        string broke = $"the connection to {settings.Target} broke before the answer came";
        if (changes && !isNotSent)
        {
            return new RequestException(
                RequestFailure.Unknown, $"{broke}, {MayHaveBeenApplied}", "check the group with `raft status`", error);
        }

        (string what, string advice) = error switch
        {
            _ when settings.Gateway is not null => (broke, "try again in a moment"),
            HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                ($"the TLS handshake with {settings.Target} failed", "check the host's certificate, or use http:// if it has none"),
            _ when isNotSent =>
                ($"there is no server at {settings.Target}", $"start one with `{Programs.Host}`, or name another with --server"),
            _ => (broke, "check that the host runs on this port, and use https:// if it has a certificate"),
        };
        return new RequestException(RequestFailure.NoServer, Diagnostic.Because(what, Why(error)), advice, error);
    }

    public static RequestException TimedOut(string target, TimeSpan after, bool changes)
    {
        string text = $"there was no answer from {target} within {DurationArgument.Format(after)}";
        return changes
            ? new RequestException(RequestFailure.Unknown, $"{text}, {MayHaveBeenApplied}", "check the group with `raft status`")
            : new RequestException(RequestFailure.TimedOut, text, "allow more time with --timeout");
    }

    public static RequestException RunLost(string target, Exception? error) => new(
        RequestFailure.NoServer, $"the connection to {target} broke during the run, so there is no verdict", "check that the host runs, and try again", error);

    /// <summary>Another program answers, or another version.</summary>
    public static RequestException NotRaft(string target, HttpResponseMessage response, Exception? inner) => new(
        RequestFailure.NoServer,
        $"{target} does not answer like a RaftOrleans host: {(int)response.StatusCode} {response.ReasonPhrase}, "
        + $"{response.Content.Headers.ContentType?.MediaType ?? "no content"}, to {response.RequestMessage?.RequestUri?.AbsolutePath}",
        "another program or another version may listen there; name the host with --server",
        inner);

    private static RequestFailure Reason(HttpStatusCode status, Problem? problem, string text, bool changes) => status switch
    {
        HttpStatusCode.BadRequest when text.StartsWith("Not the leader", StringComparison.OrdinalIgnoreCase) => RequestFailure.NotLeader,
        HttpStatusCode.Unauthorized => RequestFailure.Unauthorized,
        HttpStatusCode.NotFound => RequestFailure.NotFound,
        HttpStatusCode.Conflict => RequestFailure.Conflict,
        HttpStatusCode.Gone => RequestFailure.SessionExpired,
        HttpStatusCode.NotImplemented => RequestFailure.Unsupported,

        // A group without a leader and a node that does not run have the same status: one has words about the leader, or a field.
        HttpStatusCode.ServiceUnavailable when problem is { NamesLeader: false } && !text.Contains("leader", StringComparison.OrdinalIgnoreCase) =>
            RequestFailure.Unavailable,
        HttpStatusCode.ServiceUnavailable => RequestFailure.NoLeader,
        HttpStatusCode.GatewayTimeout => changes ? RequestFailure.Unknown : RequestFailure.TimedOut,
        >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError => RequestFailure.Invalid,
        _ => RequestFailure.Failed,
    };

    private static string? Advice(RequestFailure reason, string text, string? leader) => reason switch
    {
        RequestFailure.NoLeader => "try again in a moment, or run `raft status` to see which nodes are down",
        RequestFailure.NotLeader when leader is not null => $"ask {leader}, or leave --node out to ask the leader",
        RequestFailure.NotLeader => "leave --node out to ask the leader",
        RequestFailure.Unknown when text.Contains("so perhaps", StringComparison.Ordinal) => "check the group with `raft status`",
        RequestFailure.Unknown => "read the state with `raft get <key>` or `raft ask` to find out",
        RequestFailure.SessionExpired when text.StartsWith("id ", StringComparison.Ordinal) => "check with `raft get <key>`",
        RequestFailure.SessionExpired => "the command for that is `raft session open`",
        RequestFailure.TimedOut => "a majority may be missing; check the group with `raft status`",
        RequestFailure.Unauthorized => "give the host's token with --token or the environment variable RAFT_TOKEN",
        _ => null,
    };

    private static string Why(Exception error) => error switch
    {
        { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } => "the connection was refused",
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => "its name is not known",
        HttpRequestException { HttpRequestError: HttpRequestError.ResponseEnded } => "the other side closed it",
        _ => Innermost(error),
    };

    private static string Innermost(Exception error) => error.GetBaseException().Message.Split('\n', 2)[0].Trim();

    /// <summary>Reads problem details (RFC 9457), or the older <c>{"error": ...}</c>; null where the body is neither.</summary>
    private static Problem? Read(string body)
    {
        JsonElement root;
        try
        {
            root = JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return null;
        }

        if (root.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        string? text = Member("detail") ?? Member("error") ?? Member("message") ?? Member("title");
        string words = string.Join("; ", Errors(root).Prepend(text).Where(part => !string.IsNullOrEmpty(part)));
        string line = string.Join(' ', words.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        return line.Length == 0
            ? null
            : new Problem(Excerpt.Of(line, MaxLength), Member("leader"), root.TryGetProperty("leader", out _))
            {
                IsHeld = root.TryGetProperty("held", out _),
            };

        string? Member(string name) =>
            root.TryGetProperty(name, out JsonElement value) && value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? value.ToString() : null;
    }

    // ASP.NET Core's validation problems: {"errors": {"field": ["what is wrong", ...]}}.
    private static IEnumerable<string> Errors(JsonElement root) =>
        root.TryGetProperty("errors", out JsonElement errors) && errors.ValueKind == JsonValueKind.Object
            ? errors.EnumerateObject().Where(field => field.Value.ValueKind == JsonValueKind.Array)
                .SelectMany(field => field.Value.EnumerateArray().Select(error => $"{field.Name}: {error}"))
            : [];

    /// <summary>What a server says about a request that it did not serve.</summary>
    /// <param name="Text">What is wrong, in words.</param>
    /// <param name="Leader">The leader it names, or null.</param>
    /// <param name="NamesLeader">Whether it speaks of the leader at all, be it to say that there is none.</param>
    private sealed record Problem(string Text, string? Leader, bool NamesLeader)
    {
        public bool IsHeld { get; init; }
    }
}
