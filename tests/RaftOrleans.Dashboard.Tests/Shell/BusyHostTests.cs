using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Playwright;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Dashboard.Tests;

public sealed class BusyHostTests : DashboardTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(SharedBrowser.TimeoutMs);

    private readonly StalledRender _render = new();

    [BrowserFact]
    public async Task A_click_counts_although_the_host_stalls_in_the_render_that_replaces_its_handler()
    {
        await OpenAsync("?node=n1");
        await Assertions.Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Crash", Exact = true })).ToBeVisibleAsync();

        await _render.StallNextAsync();
        await ClickAsync("Crash");
        await _render.SendAsync();

        await Host.GroupAsync("n1 to crash", status => status.Node(NodeId.Of(1)).Health == NodeHealth.Crashed);
    }

    private protected override void AddServices(IServiceCollection services) => services
        .AddSingleton(_render)
        .AddSingleton(typeof(HubLifetimeManager<>), typeof(Sender<>))
        .Configure<HubOptions>(hub => hub.AddFilter(_render));

    /// <summary>Holds the thread of one render before it sends the result, and again until the browser has acknowledged that.</summary>
    internal sealed class StalledRender : IHubFilter
    {
        /// <summary>A render on the thread that receives must not stall, because the acknowledgement could not arrive.</summary>
        [ThreadStatic]
        private static bool _isReceiving;

        private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _maySend = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _acknowledged = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _isWanted;
        private volatile object? _id;

        public Task StallNextAsync()
        {
            _isWanted = true;
            return _stalled.Task.WaitAsync(Patience);
        }

        public Task SendAsync()
        {
            _maySend.SetResult();
            return _acknowledged.Task.WaitAsync(Patience);
        }

        public Task PassAsync(object id, ReadOnlySpan<byte> changes, Func<Task> send)
        {
            if (!_isWanted || _isReceiving || changes.IndexOf("onclick"u8) < 0)
            {
                return send();
            }

            (_isWanted, _id) = (false, id);
            _stalled.SetResult();
            _maySend.Task.Wait(Patience);
            Task sending = send();
            _acknowledged.Task.Wait(Patience);
            return sending;
        }

        public async ValueTask<object?> InvokeMethodAsync(
            HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
        {
            _isReceiving = true;
            Task<object?> handling = next(invocationContext).AsTask();
            _isReceiving = false;
            object? result = await handling;
            if (invocationContext.HubMethodName == "OnRenderCompleted" && Equals(invocationContext.HubMethodArguments[0], _id))
            {
                _acknowledged.TrySetResult();
            }

            return result;
        }
    }

    internal sealed class Sender<THub>(StalledRender render)
        : DefaultHubLifetimeManager<THub>(NullLogger<DefaultHubLifetimeManager<THub>>.Instance)
        where THub : Hub
    {
        public override Task SendConnectionAsync(
            string connectionId, string methodName, object?[] args, CancellationToken cancellationToken = default)
        {
            return methodName == "JS.RenderBatch" ? render.PassAsync(args[0]!, (ArraySegment<byte>)args[1]!, SendAsync) : SendAsync();

            Task SendAsync() => base.SendConnectionAsync(connectionId, methodName, args, cancellationToken);
        }
    }
}
