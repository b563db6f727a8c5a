using System.Diagnostics;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>Runs nodes that speak Maelstrom's protocol in real time, with faults and clients, and checks the answers.</summary>
/// <remarks>
/// <para>
/// The way of a message from n1 to n2: n1 writes a line. The thread that reads from n1 (<see cref="MaelstromProcess"/>) makes a
/// <see cref="MaelstromMessage"/> of it and enters <see cref="RealTimeEvents"/>, where one thing happens at a time.
/// <see cref="MaelstromNetwork"/> finds the receiver, and the <see cref="NetworkLink"/> loses the message, delays it, or hands it to n2, whose
/// second thread writes the line.
/// </para>
/// <para>
/// The seed decides which faults begin when, and what clients want. When the processes run is up to the system, so a run does not repeat.
/// </para>
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class MaelstromRun
{
    private static readonly TimeSpan ProgressTime = TimeSpan.FromMilliseconds(200);

    /// <summary>How long the check may take after an interrupt.</summary>
    private static readonly TimeSpan InterruptedCheckTime = TimeSpan.FromSeconds(2);

    private readonly MaelstromOptions _options;
    private readonly RealTimeEvents _events = new();
    private readonly MaelstromNetwork _network;
    private readonly List<MaelstromNode> _nodes = [];
    private readonly List<MaelstromClient> _clients = [];
    private readonly List<MaelstromFault> _faults = [];
    private readonly Action<TimeSpan>? _progress;
    private readonly TextWriter? _messages;
    private MaelstromHistory? _history;
    private int _unserved;
    private int _skippedFaults;
    private (string Words, TimeSpan? Time, IReadOnlyList<MaelstromNode> Nodes)? _failure;

    private MaelstromRun(MaelstromOptions options, Action<TimeSpan>? progress, TextWriter? messages)
    {
        _options = options;
        _progress = progress;
        _messages = messages;
        _network = new MaelstromNetwork(_events, options);
    }

    /// <summary>Runs them. No process is left when this returns or throws.</summary>
    /// <param name="progress">Told now and then how long the clients have worked.</param>
    /// <param name="messages">Gets a line of JSON for every message that is sent or received after the start of the clients.</param>
    /// <param name="cancellation">Ends the run early; the result is about what happened until then.</param>
    /// <exception cref="LabException">The program cannot be started, or this system cannot freeze processes and should.</exception>
    public static MaelstromResult Execute(
        MaelstromOptions options, Action<TimeSpan>? progress, TextWriter? messages, CancellationToken cancellation)
    {
        if (options.Faults.HasFlag(FaultKinds.Pauses) && !FrozenProcess.IsSupported)
        {
            throw new LabException(LabFailure.Unsupported, "Windows cannot freeze processes: leave out 'pauses'");
        }

        return new MaelstromRun(options, progress, messages).Execute(cancellation);
    }

    private MaelstromResult Execute(CancellationToken cancellation)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("raft-maelstrom-");
        try
        {
            using CancellationTokenRegistration interrupt = cancellation.Register(_events.End);
            _events.Do(() => StartNodes(directory));
            _events.Run();
        }
        finally
        {
            EndNodes();
            Delete(directory);
        }

        bool isInterrupted = cancellation.IsCancellationRequested;
        TimeSpan time = _history?.Now ?? TimeSpan.Zero;
        _clients.ForEach(static client => client.Stop());
        OperationHistory history = new(_history?.Operations ?? [], nullIsAbsent: true);
        long began = Stopwatch.GetTimestamp();
        return new MaelstromResult
        {
            // An interrupt at a terminal reaches the nodes, too, and that they end is then no failure.
            Failure = isInterrupted ? null : Failure(),
            IsInterrupted = isInterrupted,
            History = history,
            Servers = _history?.Servers ?? new Dictionary<(long Client, long Call), string>(),
            Check = LinearizabilityChecker.Check(history, new LinearizabilityOptions
            {
                OutOfBudget = () =>
                    Stopwatch.GetElapsedTime(began) >= (cancellation.IsCancellationRequested ? InterruptedCheckTime : _options.CheckTime),
            }),
            Faults = _faults,
            SkippedFaults = _skippedFaults,
            StandardError = StandardErrorLog.Merge([.. _nodes.Select(static node => node.Errors)], _history?.Start ?? TimeSpan.Zero),
            Time = time,
            Messages = _network.Messages,
        };
    }

    private void StartNodes(DirectoryInfo directory)
    {
        new MaelstromServices(_network).Start();
        for (int number = 1; number <= _options.Nodes; number++)
        {
            NodeId id = NodeId.Of(number);
            string own = directory.CreateSubdirectory(_options.NameOf(id)).FullName;
            MaelstromNode node = new(id, own, _options, _events, _network, OnReady, OnNodeFailure);
            _nodes.Add(node);
            _network.AddNode(id, node.Receive);
        }

        _nodes.ForEach(static node => node.Start());
    }

    private void EndNodes()
    {
        _events.End();
        _nodes.ForEach(static node => node.Crash());
        _nodes.ForEach(static node => node.WaitForEnd());
    }

    private static void Delete(DirectoryInfo directory)
    {
        try
        {
            directory.Delete(recursive: true);
        }
        catch (Exception inUse) when (inUse is IOException or UnauthorizedAccessException)
        {
            // A node has left a program behind that still writes there. The result is worth more than a tidy directory.
        }
    }

    private void OnReady()
    {
        if (_history is null && _nodes.TrueForAll(static node => node.IsReady))
        {
            StartClients();
        }
    }

    private void StartClients()
    {
        _history = new MaelstromHistory(_events, _events.Now);
        _network.Record(_messages, _history);
        for (int number = 1; number <= _options.Clients; number++)
        {
            MaelstromClient client = new(number, _options, _events, _network, _history, OnWrongAnswer);
            _clients.Add(client);
            client.Start();
        }

        foreach (PlannedMaelstromFault fault in MaelstromFaults.Plan(_options))
        {
            _events.At(_history.Start + fault.From, () => Begin(MaelstromFaults.Draw(fault, _options, LastServer())));
        }

        _events.At(_history.Start + _options.Time, Finish);
        Tell();
    }

    private NodeId? LastServer() => _nodes.Find(node => node.Name == _history!.LastServer)?.Id;

    private void Begin(MaelstromFault fault)
    {
        if (!TryApply(fault))
        {
            _skippedFaults++;
            return;
        }

        // On a busy machine it may begin and end late, and the result tells when it did.
        int place = _faults.Count;
        _faults.Add(fault with { From = _history!.Now });
        _events.At(_history.Start + fault.Until, () =>
        {
            End(fault);
            _faults[place] = _faults[place] with { Until = _history.Now };
        });
    }

    private bool TryApply(MaelstromFault fault)
    {
        if (fault.Kind == FaultKinds.Pauses)
        {
            return NodesOf(fault).Single().TryFreeze();
        }

        _network.Set(fault, isOn: true);
        foreach (MaelstromNode node in NodesOf(fault))
        {
            node.Crash();
        }

        return true;
    }

    private void End(MaelstromFault fault)
    {
        _network.Set(fault, isOn: false);
        foreach (MaelstromNode node in NodesOf(fault))
        {
            if (fault.Kind == FaultKinds.Crashes)
            {
                node.Start();
            }
            else
            {
                node.Continue();
            }
        }
    }

    private IEnumerable<MaelstromNode> NodesOf(MaelstromFault fault) => fault.Nodes.Select(node => _nodes[node.Number - 1]);

    /// <summary>All faults are over. The run is, too, when every client has been served.</summary>
    private void Finish()
    {
        _unserved = _clients.Count;
        foreach (MaelstromClient client in _clients)
        {
            client.Finish(() =>
            {
                if (--_unserved == 0)
                {
                    _events.End();
                }
            });
        }

        string limit = FormattableString.Invariant($"{_options.RecoveryTime.TotalSeconds:0.#} s");
        _events.After(_options.RecoveryTime, () => Fail(
            $"{_unserved} of {Plural.Of(_clients.Count, "client")} were not served within {limit} after the last fault", _nodes));
    }

    private void OnWrongAnswer(MaelstromMessage answer) =>
        Fail($"a client got an invalid answer ({LinKv.WhyInvalid(answer)}): {answer}", [.. _nodes.Where(node => node.Name == answer.From)]);

    private void OnNodeFailure(MaelstromNode node, string reason) => Fail($"{node.Name} {reason}", [node]);

    private void Fail(string words, IReadOnlyList<MaelstromNode> nodes)
    {
        _failure ??= (words, _history?.Now, nodes);
        _events.End();
    }

    /// <summary>The failure with its evidence. The last lines on standard error are there when the nodes have ended.</summary>
    private MaelstromFailure? Failure() => _failure is not { } failure ? null : new MaelstromFailure(
        failure.Words,
        failure.Time,
        [.. failure.Nodes.Select(node => new MaelstromNodeEvidence(node.Name, _network.LastOf(node.Name), node.Errors.LastWords))]);

    private void Tell()
    {
        if (_progress is not null)
        {
            _progress(_history!.Now);
            _events.After(ProgressTime, Tell);
        }
    }
}
