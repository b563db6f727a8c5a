namespace RaftOrleans.Grains.Tests.Application;

/// <summary>Answers with the name of its type, as Orleans knows it.</summary>
public interface IEverydayGrain : IGrainWithStringKey
{
    Task<string> NameAsync();
}

/// <summary>Grains of an application whose names the library's grains have, too. They are in every silo of these tests.</summary>
public abstract class EverydayGrain : Grain, IEverydayGrain
{
    public Task<string> NameAsync() => Task.FromResult(this.GetGrainId().Type.ToString()!);
}

public sealed class EchoGrain : EverydayGrain;

public sealed class ControlGrain : EverydayGrain;

public sealed class EventFeedGrain : EverydayGrain;

public sealed class GroupDirectoryGrain : EverydayGrain;

public sealed class RaftNodeGrain : EverydayGrain;
