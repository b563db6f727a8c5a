using System.Runtime;
using System.Text.Json;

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
        // Standard output carries the replies, so logs must go elsewhere.
        TextWriter replies = Console.Out;
        Console.SetOut(Console.Error);
        ITarget target = role switch
        {
            Role.EtcdClient => new EtcdTarget(settings),
            Role.FloorLeader => new FloorLeader([.. settings.Select(int.Parse)]),
            Role.FloorFollower => new FloorFollower(int.Parse(settings[0])),
            _ => await SiloTarget.StartAsync(role, settings),
        };

        // Reading blocks, and must not take a thread of the pool from the calls.
        await Task.Factory.StartNew(Serve, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return 0;

        void Serve()
        {
            while (Console.ReadLine() is { } line)
            {
                Request request = JsonSerializer.Deserialize<Request>(line)!;
                _ = Task.Run(async () => await replies.WriteLineAsync(JsonSerializer.Serialize(await ReplyAsync(target, request))));
            }
        }
    }

    private static async Task<Reply> ReplyAsync(ITarget target, Request request)
    {
        try
        {
            object answer = request switch
            {
                { Question: Question.Run, Job: { } job } => await Callers.RunAsync(job, target.CallOf(job)),
                { Question: Question.Pace, Job: { } job } => await Callers.PaceAsync(job, target.CallOf(job)),
                { Question: Question.CompiledMethods } => JitInfo.GetCompiledMethodCount(),
                { Question: Question.LiveHeap } => GC.GetTotalMemory(forceFullCollection: true),
                { Question: Question.Groups } => await target.GetGroupsAsync(),
                _ => throw new ArgumentException($"{request.Question} needs a job", nameof(request)),
            };
            return new Reply(request.Id, JsonSerializer.SerializeToElement(answer), null);
        }
        catch (Exception error)
        {
            return new Reply(request.Id, null, Callers.Describe(error));
        }
    }
}
