using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.SideBySide;

/// <summary>The least work for a replicated write: send it to two followers, sync it, and wait until one of them has synced it too.</summary>
/// <remarks>It serves one caller. All sockets block, so no thread hands work to another.</remarks>
internal sealed class FloorLeader : ITarget
{
    private readonly FloorLog _log = new();
    private readonly Socket[] _followers;
    private readonly long[] _acknowledged;
    private readonly List<Socket> _readable = [];
    private readonly byte[] _answers = new byte[4096];
    private long _sent;

    public FloorLeader(int[] ports)
    {
        _acknowledged = new long[ports.Length];
        _followers = Array.ConvertAll(ports, static port =>
        {
            Socket follower = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            follower.Connect(IPAddress.Loopback, port);
            return follower;
        });
    }

    public Func<long, Task> CallOf(Job job)
    {
        byte[] record = new byte[sizeof(int) + job.Bytes];
        Random.Shared.NextBytes(record);
        BinaryPrimitives.WriteInt32LittleEndian(record, record.Length);
        return _ =>
        {
            Replicate(record);
            return Task.CompletedTask;
        };
    }

    public Task<GroupState[]> GetGroupsAsync() => Task.FromResult<GroupState[]>([]);

    private void Replicate(byte[] record)
    {
        _sent++;
        foreach (Socket follower in _followers)
        {
            follower.Send(record);
        }

        _log.Append(record);
        while (_acknowledged.Max() < _sent)
        {
            _readable.Clear();
            _readable.AddRange(_followers);
            Socket.Select(_readable, null, null, Timeout.InfiniteTimeSpan);
            foreach (Socket follower in _readable)
            {
                int count = follower.Receive(_answers);
                _acknowledged[Array.IndexOf(_followers, follower)] += count > 0 ? count : throw new IOException("a follower has stopped");
            }
        }
    }
}

/// <summary>Syncs each record of the leader, and acknowledges it with one byte.</summary>
internal sealed class FloorFollower : ITarget
{
    private const int MaxRecordBytes = 1 << 16;

    public FloorFollower(int port)
    {
        FloorLog log = new();
        TcpListener listener = new(IPAddress.Loopback, port);
        listener.Start();
        new Thread(() => Follow(listener.AcceptSocket(), log)) { IsBackground = true }.Start();
    }

    public Func<long, Task> CallOf(Job job) => throw new InvalidOperationException("only the leader takes calls");

    public Task<GroupState[]> GetGroupsAsync() => Task.FromResult<GroupState[]>([]);

    private static void Follow(Socket leader, FloorLog log)
    {
        leader.NoDelay = true;
        using BufferedStream input = new(new NetworkStream(leader, ownsSocket: true), MaxRecordBytes);
        Span<byte> record = new byte[MaxRecordBytes];
        while (input.ReadAtLeast(record[..sizeof(int)], sizeof(int), throwOnEndOfStream: false) == sizeof(int))
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(record);
            input.ReadExactly(record[sizeof(int)..length]);
            log.Append(record[..length]);
            leader.Send([1]);
        }
    }
}

/// <summary>A file that is written in a circle. Its blocks exist in advance, so a sync writes no metadata.</summary>
internal sealed class FloorLog
{
    private const int Length = 4 << 20;

    private readonly SafeFileHandle _file = File.OpenHandle($"floor-{Environment.ProcessId}", FileMode.CreateNew, FileAccess.Write);
    private long _end;

    public FloorLog()
    {
        // Page by page, because the kernel caches a large write in large pages, which make small writes dearer.
        byte[] page = new byte[Environment.SystemPageSize];
        for (long offset = 0; offset < Length; offset += page.Length)
        {
            RandomAccess.Write(_file, page, offset);
        }

        RandomAccess.FlushToDisk(_file);
    }

    public void Append(ReadOnlySpan<byte> record)
    {
        long offset = _end + record.Length <= Length ? _end : 0;
        RandomAccess.Write(_file, record, offset);
        _end = offset + record.Length;
        if (Libc.SyncData(_file) != 0)
        {
            throw new IOException("the sync has failed");
        }
    }
}
