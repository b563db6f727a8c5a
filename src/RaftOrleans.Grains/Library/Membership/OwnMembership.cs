namespace RaftOrleans.Grains;

/// <summary>Asks the list of silos whether this silo is still a member. After a split, Orleans' copy of that list is behind.</summary>
internal sealed class OwnMembership(IMembershipTable table, ILocalSiloDetails silo, [Clock] TimeProvider time)
{
    /// <summary>Grains must keep activating while the database or primary silo of another clustering is down.</summary>
    private static readonly TimeSpan ForeignTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private bool _hasBegun = true;
    private bool _isDead;
    private volatile bool _wasAsked;

    /// <summary>Whether a load on this silo has needed the list of silos.</summary>
    public bool WasAsked => _wasAsked;

    /// <summary>Waits for a read that begins after this call. Callers on any thread share it.</summary>
    /// <exception cref="SiloUnavailableException">The silo was declared dead.</exception>
    public Task RequireAsync()
    {
        _wasAsked = true;
        lock (_lock)
        {
            if (_hasBegun)
            {
                Task before = _last;
                (_hasBegun, _last) = (false, Task.Run(() => RequireAfterAsync(before)));
            }

            return _last;
        }
    }

    private async Task RequireAfterAsync(Task before)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _hasBegun = true;
        }

        _isDead = _isDead || await IsDeadAsync();
        if (_isDead)
        {
            throw new SiloUnavailableException($"the cluster has declared the silo {silo.Name} dead, so its grains belong to other silos");
        }
    }

    private async Task<bool> IsDeadAsync()
    {
        bool isForeign = table is not DocumentMembershipTable;
        using CancellationTokenSource late = new(isForeign ? ForeignTimeout : Timeout.InfiniteTimeSpan, time);
        try
        {
            MembershipTableData list = await table.ReadRowAsync(silo.SiloAddress, late.Token).WaitAsync(late.Token);

            // Old rows of dead silos are removed. A primary silo also forgets the living ones when it restarts.
            return list.TryGet(silo.SiloAddress) is { } row ? row.Item1.Status == SiloStatus.Dead : !isForeign;
        }
        catch (Exception) when (isForeign)
        {
            return false;
        }
    }
}
