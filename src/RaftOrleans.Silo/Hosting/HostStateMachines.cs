namespace RaftOrleans.Silo;

/// <summary>The state machines of this host, in both worlds. Register your own here, as docs/library/state-machines.md shows.</summary>
internal static class HostStateMachines
{
    public static StateMachineRegistry Registry { get; } = new();
}
