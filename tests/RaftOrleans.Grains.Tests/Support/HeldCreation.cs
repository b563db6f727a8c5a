using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains.Tests;

/// <summary>Builds a silo whose one registered group is created only when the test allows it.</summary>
internal sealed class HeldCreation : IIncomingGrainCallFilter
{
    public const string Group = "held";

    private readonly TaskCompletionSource _allowed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost? _host;

    /// <summary>Whether the group is created after the next list of groups is read, and before that list arrives.</summary>
    public bool EndsDuringNextList { get; set; }

    public IHost Build(HostApplicationBuilder builder)
    {
        builder.AddRaftSilo();
        builder.Services.AddSingleton<IIncomingGrainCallFilter>(this).AddRaftCounter(Group);
        return _host = builder.Build();
    }

    public void Allow() => _allowed.TrySetResult();

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        if (context is { Grain: GroupDirectoryGrain, MethodName: nameof(IGroupDirectoryGrain.Create) })
        {
            await _allowed.Task;
        }

        await context.Invoke();
        if (EndsDuringNextList && context.MethodName == nameof(IGroupDirectoryGrain.GetLastingGroups))
        {
            Allow();
            await _host!.Get<StartStages>().WhenCreated(Group);
        }
    }
}
