using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RaftOrleans.Grains;

namespace RaftOrleans;

/// <summary>Locks that hold for the whole cluster. <see cref="RaftRecipes.AddRaftLocks"/> registers them.</summary>
public interface IRaftLocks
{
    /// <summary>Waits until a lock is free, and takes it.</summary>
    /// <param name="name">1 to 100 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c>, <c>.</c> or <c>/</c>.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <returns>The lock, which is free again when this is disposed of.</returns>
    Task<IRaftLockHandle> AcquireAsync(string name, CancellationToken cancellation = default);

    /// <summary>Takes a lock if it is free.</summary>
    /// <returns>The lock; null if another holder has it.</returns>
    /// <inheritdoc cref="AcquireAsync"/>
    Task<IRaftLockHandle?> TryAcquireAsync(string name, CancellationToken cancellation = default);
}

/// <summary>A lock that the process holds until it disposes of this, or loses it.</summary>
public interface IRaftLockHandle : IAsyncDisposable
{
    /// <summary>The name of the lock.</summary>
    string Name { get; }

    /// <summary>
    /// A number that rises with each holder. Send it to what the lock protects, and let that reject lower numbers than it has seen: a process
    /// that was suspended may believe that it still holds the lock.
    /// </summary>
    long Token { get; }

    /// <summary>
    /// Is cancelled when the process cannot be sure any more that it keeps the lock. The group gives the lock to another holder after as much
    /// time again, half of <see cref="RaftLockOptions.SessionTimeout"/>.
    /// </summary>
    CancellationToken Lost { get; }
}

/// <summary>The options of locks and of leader services.</summary>
public sealed class RaftLockOptions
{
    /// <summary>
    /// After this time without a sign of life from its holder, a lock is free; 1 s to 10 min, default 10 s. Time without a leader does
    /// not count.
    /// </summary>
    public TimeSpan SessionTimeout { get; set; } = TimeSpan.FromSeconds(10);

    internal bool IsValid => SessionTimeout >= TimeSpan.FromSeconds(1) && SessionTimeout <= TimeSpan.FromMinutes(10);
}

/// <summary>Locks of a group that replicates a <see cref="LockMachine"/>. Each holder has a client session of its own.</summary>
internal sealed class RaftLocks(IRaftGroup group, IOptions<RaftLockOptions> options, TimeProvider? time = null, ILogger? logger = null) : IRaftLocks
{
    private readonly ILogger _logger = new GuardedLogger(logger ?? NullLogger.Instance);
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    public async Task<IRaftLockHandle> AcquireAsync(string name, CancellationToken cancellation = default) =>
        (await AcquireAsync(name, mustWait: true, cancellation))!;

    public Task<IRaftLockHandle?> TryAcquireAsync(string name, CancellationToken cancellation = default) =>
        AcquireAsync(name, mustWait: false, cancellation);

    private async Task<IRaftLockHandle?> AcquireAsync(string name, bool mustWait, CancellationToken cancellation)
    {
        if (!LockMachine.IsName(name))
        {
            throw new ArgumentException($"the lock is '{name}', allowed are 1 to 100 letters, digits, '-', '_', '.' or '/'", nameof(name));
        }

        while (true)
        {
            KeptSession session = await KeptSession.OpenAsync(group, options.Value.SessionTimeout, _time, _logger, cancellation);
            Holder? holder = null;
            try
            {
                holder = await AcquireAsync(session, name, mustWait, cancellation);
                if (holder is not null)
                {
                    return new Handle(name, holder.Token, session);
                }

                if (!mustWait)
                {
                    return null;
                }
            }
            finally
            {
                if (holder is null)
                {
                    await session.DisposeAsync();
                }
            }
        }
    }

    /// <returns>This session as the holder; null if another one holds the lock, or the session was lost during the wait.</returns>
    private async Task<Holder?> AcquireAsync(KeptSession session, string name, bool mustWait, CancellationToken cancellation)
    {
        byte[] acquire = Encoding.UTF8.GetBytes($"acquire {name}");
        while (await session.SendAsync(acquire, cancellation) is { } bytes)
        {
            Answer answer = Read(bytes);
            if (answer.Ok)
            {
                return answer.Holder;
            }

            if (answer.Holder is null)
            {
                throw new RaftCommandException(answer.Error ?? $"the lock '{name}' was refused");
            }

            if (!mustWait)
            {
                return null;
            }

            await WhenFreeAsync(name, answer.Holder, session.Lost, cancellation);
        }

        return null;
    }

    /// <summary>Waits until the holder has changed. Signs of life of this session are entries, by which the holder's can expire.</summary>
    private async Task WhenFreeAsync(string name, Holder holder, CancellationToken lost, CancellationToken cancellation)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(lost, cancellation);
        try
        {
            byte[] query = Encoding.UTF8.GetBytes($"holder {name}");
            ReadAnswer answer = await ((IClientGroup)group).Client.AskWithoutLimitAsync(query, stop.Token);
            while (Read(answer.Result).Holder == holder)
            {
                answer = await ((IClientGroup)group).Client.AskAfterChangeAsync(query, answer, stop.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The session is lost; the caller opens another one.
        }
    }

    private static Answer Read(ReadOnlyMemory<byte> answer) => JsonSerializer.Deserialize<Answer>(answer.Span, JsonSerializerOptions.Web)!;

    private sealed record Answer(bool Ok, string? Error, Holder? Holder);

    private sealed record Holder(long Session, long Token);

    private sealed class Handle(string name, long token, KeptSession session) : IRaftLockHandle
    {
        public string Name => name;

        public long Token => token;

        public CancellationToken Lost => session.Lost;

        public ValueTask DisposeAsync() => session.DisposeAsync();
    }
}
