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

        problem ??= new Problem($"the server answered {(int)response.StatusCode} {response.ReasonPhrase}") { IsForeign = true };
        if (response.StatusCode == HttpStatusCode.Forbidden)
        {
            // A token would not help: the server refuses the name that it is called by, and says which setting adds one.
            return new RequestException(RequestFailure.Unauthorized, problem.Text);
        }

        RequestFailure reason = Reason(response.StatusCode, problem, changes);
        Diagnostic? message = Reword(reason, problem);
        return new RequestException(reason, message?.ToString() ?? problem.Text, Advice(reason, problem))
        {
            Code = problem.Code,
            Diagnostic = message,
        };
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

    private static RequestFailure Reason(HttpStatusCode status, Problem problem, bool changes) => status switch
    {
        HttpStatusCode.BadRequest when problem.Code == FailureCode.NotLeader => RequestFailure.NotLeader,
        HttpStatusCode.Unauthorized => RequestFailure.Unauthorized,
        HttpStatusCode.NotFound => RequestFailure.NotFound,
        HttpStatusCode.Conflict => RequestFailure.Conflict,
        HttpStatusCode.Gone => RequestFailure.SessionExpired,
        HttpStatusCode.NotImplemented => RequestFailure.Unsupported,

        // A group without a leader and a node that does not run have the same status.
        HttpStatusCode.ServiceUnavailable when problem is { Code: FailureCode.Other, NamesLeader: false, IsForeign: false } =>
            RequestFailure.Unavailable,
        HttpStatusCode.ServiceUnavailable => RequestFailure.NoLeader,
        HttpStatusCode.GatewayTimeout => changes ? RequestFailure.Unknown : RequestFailure.TimedOut,
        >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError => RequestFailure.Invalid,
        _ => RequestFailure.Failed,
    };

    /// <summary>The message for a user of the console; null if it is the problem's one string.</summary>
    private static Diagnostic? Reword(RequestFailure reason, Problem problem) => reason switch
    {
        RequestFailure.NotLeader when problem.Node is { } node => new Diagnostic($"{node} is not the leader"),
        RequestFailure.Unknown when problem.Code is not (FailureCode.CommandUnknown or FailureCode.ChangeUnknown)
            && WithoutHint(problem) is var bare => bare with { What = $"{bare.What}, {MayHaveBeenApplied}" },
        RequestFailure.Unknown or RequestFailure.NoLeader => WithoutHint(problem),
        _ => problem.Parts,
    };

    /// <summary>The advice names the step of the server's hint in the terms of the console.</summary>
    private static Diagnostic WithoutHint(Problem problem) => (problem.Parts ?? Diagnostic.Parse(problem.Text)) with { Hint = null };

    private static string? Advice(RequestFailure reason, Problem problem) => reason switch
    {
        RequestFailure.NoLeader when problem.Code is FailureCode.NoLeaderForRead or FailureCode.NoLeaderForReadInTime =>
            "run `raft status` to see which nodes are down, or read from a running one with --consistency stale and --node",

        // The text of a held group says what helps.
        not RequestFailure.Unknown when problem.IsHeld => null,
        RequestFailure.NoLeader => "try again in a moment, or run `raft status` to see which nodes are down",
        RequestFailure.NotLeader when problem.Leader is { } leader => $"ask {leader}, or leave --node out to ask the leader",
        RequestFailure.NotLeader => "leave --node out to ask the leader",
        RequestFailure.Unknown when problem.Code == FailureCode.ChangeUnknown => "check the group with `raft status`",
        RequestFailure.Unknown => "read the state with `raft get <key>` or `raft ask` to find out",
        RequestFailure.SessionExpired when problem.Code == FailureCode.IdExpired => "check with `raft get <key>`",
        RequestFailure.SessionExpired => "the command for that is `raft session open`",
        RequestFailure.TimedOut => "a quorum may be missing; check the group with `raft status`",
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

    /// <summary>Reads problem details (RFC 9457), or a proxy's <c>{"error": ...}</c>; null where the body is neither.</summary>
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
        string fields = Diagnostic.All(Errors(root));
        string words = fields.Length == 0 ? text ?? "" : $"{text?.TrimEnd('.') ?? "the request is invalid"}: {fields}";
        if (OneLine(words) is not { } line)
        {
            return null;
        }

        // The reason of a newer host may be unknown here, and then the status decides.
        FailureCode code = Array.Find(Enum.GetValues<FailureCode>(), known => Names.Of(known) == Member("reason"));
        string? node = Member("node");
        return new Problem(line)
        {
            Code = code,
            Node = node is [>= '1' and <= '9', ..] ? $"node {node}" : node,
            Parts = OneLine(Member("what")) is { } what ? new Diagnostic(what, OneLine(Member("cause")), OneLine(Member("hint"))) : null,
            Leader = Member("leader"),
            NamesLeader = root.TryGetProperty("leader", out _),
            IsHeld = root.TryGetProperty("held", out _),
        };

        string? Member(string name) =>
            root.TryGetProperty(name, out JsonElement value) && value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? value.ToString() : null;
    }

    private static string? OneLine(string? text) =>
        text?.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is [_, ..] lines
            ? Excerpt.Of(string.Join(' ', lines), MaxLength)
            : null;

    // ASP.NET Core's validation problems: {"errors": {"field": ["what is wrong", ...]}}.
    private static IEnumerable<string> Errors(JsonElement root) =>
        root.TryGetProperty("errors", out JsonElement errors) && errors.ValueKind == JsonValueKind.Object
            ? errors.EnumerateObject().Where(field => field.Value.ValueKind == JsonValueKind.Array)
                .SelectMany(field => field.Value.EnumerateArray().Select(error => $"{field.Name}: {error}"))
            : [];

    /// <summary>What a server says about a request that it did not serve.</summary>
    /// <param name="Text">What is wrong, in words.</param>
    private sealed record Problem(string Text)
    {
        public FailureCode Code { get; init; }

        /// <summary>The text in parts, if the server has sent them.</summary>
        public Diagnostic? Parts { get; init; }

        /// <summary>The node that does not lead, as a sentence names it.</summary>
        public string? Node { get; init; }

        public string? Leader { get; init; }

        /// <summary>Whether it has the member for the leader, be it to say that there is none.</summary>
        public bool NamesLeader { get; init; }

        /// <summary>Whether the body is not a problem, as that of a proxy.</summary>
        public bool IsForeign { get; init; }

        public bool IsHeld { get; init; }
    }
}
