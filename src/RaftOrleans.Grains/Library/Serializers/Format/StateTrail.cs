namespace RaftOrleans.Grains;

/// <summary>
/// The way of one read, write or comparison through a state: the member that it has reached, and the classes that it has met.
/// </summary>
/// <remarks>A failure leaves no member, so the trail then ends at its cause.</remarks>
internal sealed class StateTrail
{
    /// <summary>A cycle without references repeats its members until the limit of the depth.</summary>
    private const int MaxShown = 12;

    private readonly List<string> _members = [];
    private readonly List<ClassForm> _met = [];

    public IReadOnlyList<ClassForm> Classes => _met;

    /// <summary>The same for two builds whose classes store the same members.</summary>
    public ulong Hash { get; private set; }

    public void Enter(string member) => _members.Add(member);

    public void Leave() => _members.RemoveAt(_members.Count - 1);

    public void Meet(ClassForm form)
    {
        if (!_met.Contains(form))
        {
            _met.Add(form);
            Hash ^= form.Hash;
        }
    }

    /// <summary>Completes "because of".</summary>
    public override string ToString() =>
        _members.Count == 0 ? "its own value" : $"its member '{string.Join('.', _members.TakeLast(MaxShown))}'";
}
