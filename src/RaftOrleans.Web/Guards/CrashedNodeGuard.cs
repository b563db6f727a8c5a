using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>
/// Drops the connections to the own port of a crashed node, as a dead process does. Many clients look for another leader only when the
/// connection fails.
/// </summary>
internal sealed class CrashedNodeGuard(RequestDelegate next, ApiServices services)
{
    public Task InvokeAsync(HttpContext context) =>
        context.Features.Get<NodePortFeature>() is { } port ? GuardAsync(context, port) : next(context);

    private async Task GuardAsync(HttpContext context, NodePortFeature port)
    {
        try
        {
            if (!await TryDropAsync(context, port))
            {
                await next(context);
            }
        }
        catch (Exception failure) when (failure is LabException or ApiException { Status: >= StatusCodes.Status500InternalServerError })
        {
            // The node may have crashed during the request.
            if (!await TryDropAsync(context, port))
            {
                throw;
            }
        }
    }

    private async Task<bool> TryDropAsync(HttpContext context, NodePortFeature port)
    {
        try
        {
            GroupStatus status = await services.Lab.Group(port.Group).GetStatusAsync(context.RequestAborted);
            context.Features.Set(status);
            if (status.Node(port.Node).Health is NodeHealth.Crashed or NodeHealth.Unreachable)
            {
                context.Abort();
                return true;
            }
        }
        catch (LabException)
        {
            // The route reports a missing group or node.
        }

        return false;
    }
}
