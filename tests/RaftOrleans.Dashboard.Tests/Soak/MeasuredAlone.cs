namespace RaftOrleans.Dashboard.Tests;

/// <summary>Tests that measure the memory of this process or the work of the browser, so that no other test may run beside them.</summary>
[CollectionDefinition(nameof(MeasuredAlone), DisableParallelization = true)]
public sealed class MeasuredAlone;
