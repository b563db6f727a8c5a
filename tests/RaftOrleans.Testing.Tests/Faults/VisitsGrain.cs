namespace RaftOrleans.Testing.Tests;

public interface IVisitsGrain : IGrainWithStringKey
{
    Task Add();
    Task<int> Read();
}

public sealed class VisitsGrain([PersistentState("visits")] IPersistentState<int> visits) : Grain, IVisitsGrain
{
    public Task Add()
    {
        visits.State++;
        return visits.WriteStateAsync();
    }

    public Task<int> Read() => Task.FromResult(visits.State);
}
