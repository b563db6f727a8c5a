using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <content>Replacing nodes that have stopped because their copies differ.</content>
internal sealed partial class ControlGrain
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    private bool _isRepairing;

    /// <summary>A lasting reason is logged once.</summary>
    private string? _lastRefusal;

    public async Task Replace(NodeId node)
    {
        Check(node);
        State.Differing[node.Number] = node.Incarnation;
        await _state.SaveAsync();
        RepairCopiesAsync().Ignore();
    }

    /// <summary>Replaces one node after the other. Each wake calls it again until none is left.</summary>
    private async Task RepairCopiesAsync()
    {
        if (_isRepairing)
        {
            return;
        }

        _isRepairing = true;
        try
        {
            foreach ((int number, int incarnation) in State.Differing.ToList())
            {
                // The removal is stored with the next change; until then the same decision is made again.
                if (await TryRepairAsync(new NodeId(number, incarnation)) && State.Differing.GetValueOrDefault(number) == incarnation)
                {
                    State.Differing.Remove(number);
                }
            }
        }
        finally
        {
            _isRepairing = false;
        }
    }

    /// <returns>Whether nothing is left to do.</returns>
    private async Task<bool> TryRepairAsync(NodeId stopped)
    {
        try
        {
            OrleansLab lab = ServiceProvider.GetRequiredService<SiloLab>().Lab;
            GroupStatus status = await GetStatus();
            NodeId node = status.Node(stopped.WithoutIncarnation()).Id;
            RepairStep step = CopyRepair.Next(status, stopped);
            if (step == RepairStep.Restart)
            {
                await AskAsync(node, static grain => grain.Start());
            }
            else if (step == RepairStep.Replace)
            {
                await Task.Run(() => ReplacedNode.ReplaceAsync(lab, lab.Group(_name), node, CatchUpTimeout));
            }

            // After a restart the node may have stopped again already, so the next wake decides.
            return step is RepairStep.Done or RepairStep.Replace;
        }
        catch (Exception failure) when (failure is LabException or TimeoutException or OrleansException)
        {
            if (failure.Message != _lastRefusal)
            {
                _lastRefusal = failure.Message;
                _logger.LogNotReplaced(_name, stopped, failure.Message);
            }

            return false;
        }
    }
}
