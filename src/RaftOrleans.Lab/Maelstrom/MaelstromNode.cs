using System.Runtime.Versioning;
using System.Text.Json.Nodes;

namespace RaftOrleans.Lab;

/// <summary>A node: the same name and directory through all its processes. Everything happens within <see cref="RealTimeEvents"/>.</summary>
/// <param name="directory">What the node may write to; it is still there when the node starts again.</param>
/// <param name="onReady">Called each time the node has answered <c>init</c>.</param>
/// <param name="onFailure">Called when the node cannot take part any more, with the reason.</param>
[UnsupportedOSPlatform("browser")]
internal sealed class MaelstromNode(
    NodeId id,
    string directory,
    MaelstromOptions options,
    RealTimeEvents events,
    MaelstromNetwork network,
    Action onReady,
    Action<MaelstromNode, string> onFailure)
{
    /// <summary>The environment variable with the node's directory.</summary>
    public const string DirectoryVariable = "RAFT_NODE_DIRECTORY";

    /// <summary>Who sends <c>init</c>; the clients begin with c1.</summary>
    private const string Initiator = "c0";

    private MaelstromProcess? _process;
    private FrozenProcess? _frozen;
    private bool _isDown = true;

    public NodeId Id => id;

    public string Name => Errors.Node;

    public bool IsReady { get; private set; }

    /// <summary>What its processes have written to standard error.</summary>
    public StandardErrorBuffer Errors { get; } = new(options.NameOf(id));

    /// <summary>Starts a process.</summary>
    /// <exception cref="LabException">The program cannot be started.</exception>
    public void Start()
    {
        Errors.MarkRestart(events.Now);
        ChildProgram program = ChildProgram.Start(options.Command, line => Errors.Add(events.Now, line), (DirectoryVariable, directory));
        MaelstromProcess process = _process = new MaelstromProcess(
            program,
            (sender, message) => events.Do(() => OnMessage(sender, message)),
            (ended, reason) => events.Do(() => OnEnd(ended, reason)));
        (_isDown, IsReady) = (false, false);
        process.Send(network.AddId(MaelstromMessage.Create(Initiator, Name, new JsonObject
        {
            ["type"] = "init",
            ["msg_id"] = 1,
            ["node_id"] = Name,
            ["node_ids"] = new JsonArray([.. Enumerable.Range(1, options.Nodes).Select(number => (JsonNode)options.NameOf(NodeId.Of(number)))]),
        })));
        events.After(options.InitTime, () =>
        {
            if (!IsReady)
            {
                OnEnd(process, FormattableString.Invariant($"has not answered init within {options.InitTime.TotalSeconds:0.#} s"));
            }
        });
    }

    /// <summary>Ends the process without a warning.</summary>
    public void Crash()
    {
        _isDown = true;
        _frozen?.Dispose();
        _frozen = null;
        _process?.Kill();
    }

    /// <summary>Freezes the process. One that has just started is left alone, so that it can answer <c>init</c> in time.</summary>
    /// <returns>Whether it is frozen.</returns>
    public bool TryFreeze()
    {
        _frozen ??= !_isDown && IsReady ? _process!.TryFreeze() : null;
        return _frozen is not null;
    }

    /// <summary>Lets a frozen process continue.</summary>
    public void Continue()
    {
        _frozen?.Continue();
        _frozen?.Dispose();
        _frozen = null;
    }

    public void Receive(MaelstromMessage message)
    {
        if (!_isDown)
        {
            _process!.Send(message);
        }
    }

    /// <summary>Waits until nothing of the crashed process is left.</summary>
    public void WaitForEnd() => _process?.WaitForEnd();

    private void OnMessage(MaelstromProcess sender, MaelstromMessage message)
    {
        if (_isDown || sender != _process)
        {
            return;
        }

        if (message.To == Initiator)
        {
            OnInitAnswer(sender, message);
        }
        else if (!network.Send(message, Name))
        {
            OnEnd(sender, $"wrote a message to '{MaelstromMessage.Shorten(message.To)}', which does not exist: {message}");
        }
    }

    private void OnInitAnswer(MaelstromProcess sender, MaelstromMessage message)
    {
        if (message.Type != "init_ok")
        {
            OnEnd(sender, $"answered init with {message}");
        }
        else if (!IsReady)
        {
            IsReady = true;
            onReady();
        }
    }

    private void OnEnd(MaelstromProcess process, string reason)
    {
        if (!_isDown && process == _process)
        {
            onFailure(this, reason);
        }
    }
}
