using System.Runtime;

namespace RaftOrleans.SideBySide;

/// <summary>The part of a system that a worker process holds: a silo, a client of etcd, or a process of the floor.</summary>
internal interface ITarget
{
    /// <summary>Returns the job's call, which takes a key.</summary>
    Func<long, Task> CallOf(Job job);

    Task<GroupState[]> GetGroupsAsync();
}

/// <summary>A worker process. It starts its target and then answers the requests on its standard input, until that is closed.</summary>
internal static class WorkerProgram
{
    public const string Verb = "--worker";

    public static async Task<int> RunAsync(Role role, string[] settings)
    {
        WorkerPipes pipes = new();
        ITarget target = role switch
        {
            Role.EtcdClient => new EtcdTarget(settings),
            Role.FloorLeader => new FloorLeader([.. settings.Select(int.Parse)]),
            Role.FloorFollower => new FloorFollower(int.Parse(settings[0])),
            _ => await SiloTarget.StartAsync(role, settings),
        };

        await pipes.ServeAsync<Order>(order => AnswerAsync(target, order));
        return 0;
    }

    private static async Task<object> AnswerAsync(ITarget target, Order order) => order switch
    {
        { Question: Question.Run, Job: { } job } => await Callers.RunAsync(job, target.CallOf(job)),
        { Question: Question.Pace, Job: { } job } => await Callers.PaceAsync(job, target.CallOf(job)),
        { Question: Question.CompiledMethods } => JitInfo.GetCompiledMethodCount(),
        { Question: Question.LiveHeap } => GC.GetTotalMemory(forceFullCollection: true),
        { Question: Question.AllocatedBytes } => GC.GetTotalAllocatedBytes(precise: true),
        { Question: Question.Groups } => await target.GetGroupsAsync(),
        _ => throw new ArgumentException($"{order.Question} needs a job", nameof(order)),
    };
}
