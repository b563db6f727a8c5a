using Microsoft.AspNetCore.Components.Server.Circuits;

namespace RaftOrleans.Web;

/// <summary>Handles the messages of a browser that shows the dashboard in the order in which it has sent them.</summary>
/// <remarks>
/// Blazor queues a click behind the current render, but handles the acknowledgement of that render at once. It then forgets the handlers
/// that the render has replaced, and the queued click finds none. The panels render all the time, so a busy host would lose clicks.
/// </remarks>
internal sealed class BrowserMessageOrder(RenderBatch batch) : CircuitHandler
{
    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(
        Func<CircuitInboundActivityContext, Task> next) =>
        message => batch.Dispatch is { } dispatch ? dispatch(() => next(message)) : next(message);
}
