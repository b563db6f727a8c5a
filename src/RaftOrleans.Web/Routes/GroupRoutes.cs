using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

internal static class GroupRoutes
{
    private const int AskedAtOnce = 32;

    public static void Map(ApiRoutes routes)
    {
        routes.Get("/api/groups", "All groups or a page of them, with totals", ListAsync)
            .Query("search", "Only groups whose names contain this, ignoring case.")
            .Query("after", "Only groups after this name.")
            .Query("limit", "Maximum number of groups, 1 or more; default all.")
            .Answers<GroupsAnswer>();
        routes.Post("/api/groups", "Creates a group and starts its nodes", CreateAsync)
            .Takes<GroupRequest>()
            .Answers<GroupStatusAnswer>(StatusCodes.Status201Created)
            .Fails(409);
        routes.Get(ApiPaths.Group, "The status of every node of a group", StatusRoutes.StatusAsync)
            .Answers<GroupStatusAnswer>()
            .Fails(404);
        routes.Delete(ApiPaths.Group, "Stops a group's nodes and deletes their data", DeleteAsync)
            .Answers<ControlAnswer>()
            .Fails(404);
    }

    /// <summary>The rows of some groups with their faults. The question for those wakes no group.</summary>
    public static async Task<List<GroupRow>> RowsAsync(ApiCall call, IEnumerable<GroupStatus> groups)
    {
        List<GroupRow> rows = [];
        foreach (GroupStatus[] some in groups.Chunk(AskedAtOnce))
        {
            rows.AddRange((await Task.WhenAll(some.Select(RowAsync))).OfType<GroupRow>());
        }

        return rows;

        async Task<GroupRow?> RowAsync(GroupStatus status)
        {
            try
            {
                return GroupRow.From(status, await call.Lab.Group(status.Group).GetNetworkAsync(call.Ended));
            }
            catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
            {
                // The group was deleted after it gave its status.
                return null;
            }
        }
    }

    private static async Task<IResult> ListAsync(ApiCall call)
    {
        int limit = (int)call.Query.Number("limit", int.MaxValue, 1, int.MaxValue);
        GroupPage page = await GroupPage.ReadAsync(call.Lab, call.Query.Text("search"), call.Query.Text("after"), limit, call.Ended);
        IReadOnlyList<LeaderCount> leaders = call.Lab is IGroupCensus census ? await census.CountLeadersAsync(call.Ended) : [];
        return Json(new GroupsAnswer(await RowsAsync(call, page.Groups), page.Total, page.Found, page.Next, leaders));
    }

    private static async Task<IResult> CreateAsync(ApiCall call)
    {
        GroupRequest request = await call.BodyAsync<GroupRequest>();
        GroupRules rules = call.Options.GroupRules;
        string? machine = request.StateMachine is { } typed ? await MachineAsync(call, typed) : null;
        GroupSpecification specification;
        try
        {
            specification = rules.Specify(request.Name, request.Nodes, machine) with { NumberedNodes = request.NumberedNodes == true };
        }
        catch (LabException error)
        {
            throw ApiException.Invalid("name", error.Message);
        }

        specification = specification.WithVariant(request.Variant);
        if (specification.Options.Validate() is [var absent, ..])
        {
            throw ApiException.Invalid("variant", $"on this host, {absent}");
        }

        if (await rules.WhyFullAsync(call.Lab, call.Ended) is { } full)
        {
            throw new ApiException(StatusCodes.Status409Conflict, full, "groups");
        }

        await call.Lab.CreateGroupAsync(specification, call.Ended);
        GroupStatus status = await call.Lab.Group(specification.Name).GetStatusAsync(call.Ended);
        call.Http.HasNumberedNodes = status.NumberedNodes;
        call.Http.Response.Headers.Location = $"{call.Http.Request.PathBase}/api/groups/{specification.Name}";
        return Json(GroupStatusAnswer.From(status, new NetworkStatus([]), call.Lab.Capabilities), StatusCodes.Status201Created);
    }

    /// <summary>The name of a state machine as the lab spells it, or as it was typed if the lab has none of that name.</summary>
    private static async Task<string> MachineAsync(ApiCall call, string typed)
    {
        List<string> known = [.. (await call.Lab.StateMachines.ListAsync(call.Ended)).Select(static machine => machine.Name)];
        return known.Contains(typed) ? typed : known.Find(name => name.Equals(typed, StringComparison.OrdinalIgnoreCase)) ?? typed;
    }

    private static async Task<IResult> DeleteAsync(ApiCall call)
    {
        await call.Lab.DeleteGroupAsync(call.GroupName, call.Ended);
        return Done($"deleted group '{call.GroupName}'");
    }
}
