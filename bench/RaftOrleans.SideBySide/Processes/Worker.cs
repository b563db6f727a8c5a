using System.Collections.Concurrent;
using System.Text.Json;

namespace RaftOrleans.SideBySide;

/// <summary>The benchmark's end of the pipes to a <see cref="WorkerPipes"/>.</summary>
internal sealed class Worker
{
    /// <summary>How long an answer may take beyond the length of its job. The first answer includes the start of a silo.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly ConcurrentDictionary<int, TaskCompletionSource<Reply>> _waiting = new();
    private readonly TextWriter _requests;
    private readonly Task _reading;
    private int _lastId;

    public Worker(Child child)
    {
        Child = child;
        _requests = TextWriter.Synchronized(child.Process.StandardInput);
        _reading = ReadRepliesAsync();
    }

    public Child Child { get; }

    public async Task<T> SendAsync<T>(object order, TimeSpan length = default)
    {
        int id = Interlocked.Increment(ref _lastId);
        Task<Reply> replied = (_waiting[id] = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        try
        {
            await _requests.WriteLineAsync(JsonSerializer.Serialize(new Request<object>(id, order)));
            await Task.WhenAny(replied, _reading).WaitAsync(Timeout + length);
        }
        catch (Exception error) when (error is IOException or TimeoutException)
        {
            throw Child.Failure($"does not answer: {error.Message.TrimEnd('.')}");
        }

        Reply reply = replied.IsCompleted ? await replied : throw Child.Failure("has exited");
        return reply.Answer is { } answer ? answer.Deserialize<T>()! : throw Child.Failure($"has failed: {reply.Error}");
    }

    private async Task ReadRepliesAsync()
    {
        while (await Child.Process.StandardOutput.ReadLineAsync() is { } line)
        {
            Reply reply = JsonSerializer.Deserialize<Reply>(line)!;
            _waiting.TryRemove(reply.Id, out TaskCompletionSource<Reply>? waiter);
            waiter?.SetResult(reply);
        }
    }
}
