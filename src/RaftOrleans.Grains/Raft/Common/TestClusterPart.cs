namespace RaftOrleans.Grains;

/// <summary>Marks a host of a test cluster, and holds what all its hosts share.</summary>
internal sealed record TestClusterPart(int Silos, IDocuments Disks);
