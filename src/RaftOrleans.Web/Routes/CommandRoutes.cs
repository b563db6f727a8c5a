using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The general form of an operation: one route for all, the operation in the body.</summary>
internal static class CommandRoutes
{
    private const string Operations = "SET, GET, DELETE, CAS or APPEND";
    private const string Prefix = "command.";

    public static void Map(ApiRoutes routes) =>
        routes.Post("command", $"Executes an operation: {Operations}", CommandAsync)
            .Takes<CommandRequest>()
            .Answers<CommandAnswer>()
            .Fails(404, 409, 410, 413, 503, 504);

    private static async Task<IResult> CommandAsync(ApiCall call)
    {
        try
        {
            return Json(await RunAsync(call));
        }
        catch (ApiException failure) when (failure.Status == StatusCodes.Status400BadRequest)
        {
            throw failure.With("error", failure.Message);
        }
    }

    private static async Task<CommandAnswer> RunAsync(ApiCall call)
    {
        CommandRequest request = await call.BodyAsync<CommandRequest>();
        CommandOptions how = Proposals.Options(call, request, via: null);
        if (request.Command.Operation.Equals("GET", StringComparison.OrdinalIgnoreCase))
        {
            return how.Session is null
                ? await GetAsync(call, request.Command, how.Within)
                : throw ApiException.Invalid("session", "session is for writes: a read changes nothing and may be sent again without one");
        }

        WriteAnswer answer = await KeyValueWriteRoute.Of(request.Command, Prefix, Operations).RunAsync(call, request.Command, Prefix, how);
        return new CommandAnswer(answer.Success, answer.LeaderId, answer.Index, answer.Value, answer.Message);
    }

    private static async Task<CommandAnswer> GetAsync(ApiCall call, CommandBody command, TimeSpan? within)
    {
        string key = KeyValueWriteRoute.CheckKey(Prefix + "key", command.Key);
        KeyValueWriteRoute.CheckFields(command, Prefix, hasValue: false, hasExpected: false);
        KeyValueRead read = await KeyValueReadRoutes.ReadAsync(call, key, default, via: null, within);
        return new CommandAnswer(
            read.Value is not null,
            Names.NodeOrNull(read.Answer.Leader),
            read.Answer.Index,
            KeyValueWriteRoute.JsonOf(read.Value),
            read.Value is not null ? $"read '{key}'" : $"there is no key '{key}'");
    }
}
