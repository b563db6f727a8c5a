namespace RaftOrleans.Lab;

/// <content>Groups whose nodes are those of the user.</content>
public sealed partial class SimulatedLab
{
    /// <summary>What the nodes of the user have answered since the world began; null where it has none.</summary>
    private GuestRecorder? _answers;

    internal bool HasGuestNodes => (_options.Guests ?? (object?)_options.Answers ?? _options.Search?.Guest) is not null;

    /// <summary>Refuses what only the nodes of this project can do.</summary>
    /// <exception cref="LabException">Its nodes are those of the user.</exception>
    internal void NeedOwnNodes(string what)
    {
        if (HasGuestNodes)
        {
            throw new LabException(LabFailure.Unsupported, $"the nodes of this world are a program of the user, which takes reads and writes, but no {what}");
        }
    }

    private Func<string, NodeId, IGuestNode>? BeginGuests()
    {
        if (_options.Guests is not { } guests)
        {
            return GuestRecorder.NodesOf(_options.Answers);
        }

        GuestRecorder recorder = _answers = new GuestRecorder();
        return (group, node) => recorder.Watch(node, guests.NodeOf(group, node));
    }
}
