using RaftOrleans.Simulation;

namespace RaftOrleans.Browser;

/// <summary>A step of making a run smaller.</summary>
internal sealed record ShrinkStep(int Runs, SearchPlan Smallest);
