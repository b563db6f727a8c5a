namespace RaftOrleans.Grains;

/// <content>A node that has stopped for its copy keeps the evidence, and asks its control to replace it.</content>
internal sealed partial class NodeServer
{
    /// <summary>Why the node has stopped for its version or its copy, or what it reports while it runs. May be asked from any thread.</summary>
    public (NodeId Node, NodeStop Stop, string? Reason) Trouble => _state == NodeState.Failed
        ? (_id, _stop, _stop == NodeStop.None ? null : _failure)
        : (_id, NodeStop.None, _process?.Core is { } core ? core.CopyDifference ?? core.SnapshotFailure : null);

    /// <param name="state">The applied state of the node, or null.</param>
    private async Task HandOverAsync(Task<Snapshot?> state)
    {
        (NodeId stopped, object attempt) = (_id, _handOver = new object());
        bool isKept = false;
        while (_isOn && _handOver == attempt && _id == stopped && _state == NodeState.Failed && _stop == NodeStop.CopyDiffers)
        {
            try
            {
                if (!isKept)
                {
                    Task keeping = KeepEvidenceAsync(_storageIdle, state);
                    _storageIdle = IdleAfterAsync(keeping);
                    await keeping;
                    isKept = true;
                    _logger.LogEvidenceKept(_group, stopped, Evidence.NamesOf(_group).Files, Evidence.NamesOf(_group).State);
                }

                await _grains.GetControl(_group).Replace(stopped);
            }
            catch (Exception error)
            {
                _logger.LogNotReplaced(_group, stopped, error.Message);
            }

            await Task.Delay(GroupControl.MarkAgainAfter, _clock.Provider);
        }
    }

    private async Task KeepEvidenceAsync(Task earlier, Task<Snapshot?> state)
    {
        await earlier;
        await Evidence.KeepAsync(_group, await state, PlainDiskOf);
    }
}
