using System.Text.Json;

namespace RaftOrleans.SideBySide;

/// <summary>A line on a worker's standard input.</summary>
internal sealed record Request<TOrder>(int Id, TOrder Order);

/// <summary>A line on a worker's standard output.</summary>
internal sealed record Reply(int Id, JsonElement? Answer, string? Error);

/// <summary>A child process's end of the pipes to its <see cref="Worker"/>. Create it before anything logs.</summary>
internal sealed class WorkerPipes
{
    private readonly TextWriter _replies = Console.Out;

    /// <summary>Standard output carries the replies, so logs must go elsewhere.</summary>
    public WorkerPipes() => Console.SetOut(Console.Error);

    public static string Describe(Exception error) => $"{error.GetType().Name}: {error.Message.ReplaceLineEndings(" ")}";

    /// <summary>Answers requests, several at a time, until standard input is closed.</summary>
    public Task ServeAsync<TOrder>(Func<TOrder, Task<object>> answer)
    {
        // Reading blocks, and must not take a thread of the pool from the calls.
        return Task.Factory.StartNew(Serve, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void Serve()
        {
            while (Console.ReadLine() is { } line)
            {
                Request<TOrder> request = JsonSerializer.Deserialize<Request<TOrder>>(line)!;
                _ = Task.Run(async () => await _replies.WriteLineAsync(JsonSerializer.Serialize(await ReplyAsync(request))));
            }
        }

        async Task<Reply> ReplyAsync(Request<TOrder> request)
        {
            try
            {
                return new Reply(request.Id, JsonSerializer.SerializeToElement(await answer(request.Order)), null);
            }
            catch (Exception error)
            {
                return new Reply(request.Id, null, Describe(error));
            }
        }
    }
}
