using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>A grain that does nothing: what a call to a grain costs by itself. Its key is the name of a group.</summary>
[Alias("RaftOrleans.IEchoGrain")]
internal interface IEchoGrain : IGrainWithStringKey
{
    [AlwaysInterleave]
    [Alias("Echo")]
    Task<long> Echo(long value);
}

[Reentrant]
[GrainType("raft.echo")]
internal sealed class EchoGrain : Grain, IEchoGrain
{
    public Task<long> Echo(long value) => Task.FromResult(value);
}
