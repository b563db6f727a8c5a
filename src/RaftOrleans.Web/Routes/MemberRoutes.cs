using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

internal static class MemberRoutes
{
    /// <summary>The share of a request's time for catching up; the rest is for the steps before and the answer.</summary>
    private const double PartForCatchingUp = 0.8;

    public static void Map(ApiRoutes routes)
    {
        routes.Get("members", "The members of the group", MembersAsync)
            .Answers<MembersAnswer>()
            .Fails(404, 503);
        ControlRoutes.Add(routes, "members", "Changes the members of the group", ChangeAsync).Takes<MembersRequest>();
        ControlRoutes.Add(routes, "add-node", "Starts one more node, which is not a member yet", AddNodeAsync);
        ControlRoutes.Add(
            routes, "replace", "Replaces a node that has lost its disk with a new member, and answers when it has caught up", ReplaceAsync)
            .Takes<ReplaceRequest>();
        ControlRoutes.Add(routes, "transfer", "Transfers the leadership", TransferAsync).Takes<NodeRequest>();
    }

    private static async Task<IResult> MembersAsync(ApiCall call) => Json(MembersAnswer.From(await call.StatusAsync(), await call.NetworkAsync()));

    private static async Task<IResult> ChangeAsync(ApiCall call)
    {
        MembersRequest request = await call.BodyAsync<MembersRequest>();
        GroupStatus status = await call.StatusAsync();
        ImmutableArray<NodeId> voters = Find("voters", request.Voters);
        ImmutableArray<NodeId> learners = Find("learners", request.Learners);
        ImmutableArray<NodeId> removed = Find("removed", request.Removed);
        MembershipChange change = new()
        {
            Voters = voters,
            Learners = learners,
            Removed = removed,
            AtOnce = request.AtOnce,
            Joint = request.Joint,
            ExpectedIndex = request.ExpectedIndex,
        };
        if (voters.IsEmpty && learners.IsEmpty && removed.IsEmpty)
        {
            throw ApiException.Invalid("voters", "there is nothing to change: name nodes in voters, learners or removed");
        }

        TimeSpan wait = call.Longest < MemberActions.PromotionWait ? call.Longest : MemberActions.PromotionWait;
        MemberResult result = await call.Group.ChangeMembersAsync(call.Lab, change, call.Within, wait, call.Ended);
        return Done(result.Message, result.Nodes);

        // A named node need not exist: a member that has lost its disk does not.
        ImmutableArray<NodeId> Find(string field, IReadOnlyList<string>? nodes)
        {
            IReadOnlyList<NodeSelector> selectors = RequestChoices.ParseList(field, nodes ?? []);
            NodeId[] byName = [.. selectors.Where(static one => one.IsNamed).Select(one => MemberOf(status, one.Node))];
            NodeSelector[] roles = [.. selectors.Where(static one => !one.IsNamed)];
            return [.. byName, .. roles.Resolve(status, call.Random, node => !byName.Contains(node.Id))];
        }
    }

    /// <summary>The status of numbered nodes shows 3 for member 3.1, so 3 means that member once the first one has left.</summary>
    private static NodeId MemberOf(GroupStatus status, NodeId named) =>
        status.NumberedNodes && named.Incarnation == 0 && !GroupMembers.Of(status.Nodes).Contains(named)
            ? status.Nodes.FirstOrDefault(node => node.Id.Number == named.Number)?.Id ?? named
            : named;

    private static async Task<IResult> AddNodeAsync(ApiCall call)
    {
        await call.BodyAsync<NoRequest>(isOptional: true);
        MemberResult result = await call.Group.StartNodeAsync(call.Ended);
        return Done(result.Message, result.Nodes);
    }

    private static async Task<IResult> ReplaceAsync(ApiCall call)
    {
        ReplaceRequest request = await call.BodyAsync<ReplaceRequest>();
        NodeSelector selector = RequestChoices.Parse("node", request.Node).ForRepair();
        TimeSpan most = call.Options.RequestTimeout * PartForCatchingUp;
        TimeSpan within = Proposals.Within(call, request.TimeoutMs) is { } asked && asked < most ? asked : most;
        NodeId node = selector.ResolveOne(await call.StatusAsync(), call.Random);
        NodeId next = await ReplacedNode.ReplaceAsync(call.Lab, call.Group, node, within, call.Ended);
        return Done($"{next} has caught up and takes the place of {node}", next);
    }

    private static async Task<IResult> TransferAsync(ApiCall call)
    {
        NodeSelector selector = RequestChoices.Parse("node", (await call.BodyAsync<NodeRequest>()).Node);
        NodeId target = selector.ResolveOne(await call.StatusAsync(), call.Random, status => status.Health == NodeHealth.Running);
        await call.Group.TransferLeadershipAsync(target, call.Within, call.Ended);
        return Done($"{target} leads", target);
    }
}
