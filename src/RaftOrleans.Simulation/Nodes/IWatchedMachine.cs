namespace RaftOrleans.Simulation;

/// <summary>
/// Marks a state machine of the simulator or of a search, which watches a class of the user or stands in for one. A test judges its
/// states, and its exceptions do not count as the user's.
/// </summary>
internal interface IWatchedMachine : IStateMachine;
