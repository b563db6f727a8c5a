using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace RaftOrleans.Web;

/// <summary>
/// Client sessions (dissertation, section 6.3). A write that names its session and its number there may be sent any number of times and is
/// applied once.
/// </summary>
internal static class SessionRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Post("sessions", "Opens a client session, in which a write that is sent again is applied once", OpenAsync)
            .Takes<SessionRequest>(isOptional: true)
            .Answers<SessionAnswer>(StatusCodes.Status201Created)
            .Fails(404, 503, 504);
        routes.Post("sessions/{session}/keep-alive", "Keeps a session alive", KeepAliveAsync)
            .Takes<PatienceRequest>(isOptional: true)
            .Answers<SessionAnswer>()
            .Fails(404, 410, 503, 504);
        routes.Delete("sessions/{session}", "Closes a session", CloseAsync)
            .Answers<ControlAnswer>()
            .Fails(404, 410, 503, 504);
    }

    private static async Task<IResult> OpenAsync(ApiCall call)
    {
        SessionRequest request = await call.BodyAsync<SessionRequest>(isOptional: true);
        TimeSpan timeout = TimeoutOf(request.Timeout);
        TimeSpan? within = Proposals.Within(call, request.TimeoutMs);
        long session = await call.Group.OpenSessionAsync(timeout, within, call.Ended);
        string written = Duration.Format(timeout);
        string message = $"session {session} is open; it expires after {written} of inactivity";
        return Json(new SessionAnswer(session, written, message), StatusCodes.Status201Created);
    }

    private static async Task<IResult> KeepAliveAsync(ApiCall call)
    {
        long session = Session(call);
        PatienceRequest request = await call.BodyAsync<PatienceRequest>(isOptional: true);
        TimeSpan? within = Proposals.Within(call, request.TimeoutMs);
        await call.Group.KeepSessionAliveAsync(session, within, call.Ended);
        return Json(new SessionAnswer(session, null, $"session {session} is kept alive"));
    }

    private static async Task<IResult> CloseAsync(ApiCall call)
    {
        long session = Session(call);
        await call.Group.CloseSessionAsync(session, call.Within, call.Ended);
        return Done($"session {session} is closed");
    }

    private static TimeSpan TimeoutOf(string? text) =>
        text is null ? SessionOptions.Default.Timeout
        : Duration.TryParse(text, out TimeSpan timeout) && new SessionOptions(timeout).IsValid ? timeout
        : throw ApiException.Invalid("timeout", $"timeout is '{text}'; it must be 1ms to 24h, {Duration.Allowed}");

    private static long Session(ApiCall call)
    {
        string? text = (string?)call.Http.GetRouteValue("session");
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long session) && session >= 1
            ? session
            : throw new ApiException(
                StatusCodes.Status404NotFound, $"'{text}' is not a session: a session is a whole number, 1 or more", "session");
    }
}
