using System.Net;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace RaftOrleans.SideBySide;

/// <summary>The client of etcd, with one gRPC connection to each member.</summary>
internal sealed class EtcdTarget : ITarget
{
    /// <summary>Longer than the longest round.</summary>
    private const int LeaseSeconds = 3_600;

    private readonly EtcdClient[] _members;

    public EtcdTarget(string[] urls)
    {
        // The members are on loopback, whatever proxy the environment names.
        HttpClient.DefaultProxy = new WebProxy();
        _members = Array.ConvertAll(urls, static url =>
            new EtcdClient(url, configureChannelOptions: static options => options.Credentials = ChannelCredentials.Insecure));
    }

    public Func<long, Task> CallOf(Job job)
    {
        EtcdClient member = _members[job.Member];
        string value = Callers.Value(job.Bytes);
        Lazy<Task<LeaseGrantResponse>> lease = new(() => member.LeaseGrantAsync(new LeaseGrantRequest { TTL = LeaseSeconds }));
        return job.Call switch
        {
            Call.Get => GetAsync,
            Call.Lock => LockAsync,
            _ => key => member.PutAsync(Registry.KeyOf(key), value),
        };

        // The locks of a place share one lease, as those of a silo share one session.
        async Task LockAsync(long key)
        {
            ByteString name = ByteString.CopyFromUtf8(Registry.KeyOf(key));
            V3Lockpb.LockResponse held = await member.LockAsync(new V3Lockpb.LockRequest { Name = name, Lease = (await lease.Value).ID });
            await member.UnlockAsync(new V3Lockpb.UnlockRequest { Key = held.Key });
        }

        async Task GetAsync(long key)
        {
            if ((await member.GetAsync(Registry.KeyOf(key))).Kvs is not [var found] || found.Value.Length != value.Length)
            {
                throw new InvalidDataException($"key {key} does not have the value that was written");
            }
        }
    }

    public async Task<GroupState[]> GetGroupsAsync()
    {
        StatusResponse[] statuses = await Task.WhenAll(_members.Select(static member => member.StatusAsync(new StatusRequest())));
        int leader = Array.FindIndex(statuses, static status => status.Header.MemberId == status.Leader);
        return [new GroupState(leader < 0 ? null : leader, (long)statuses.Max(static status => status.RaftTerm), [])];
    }
}
