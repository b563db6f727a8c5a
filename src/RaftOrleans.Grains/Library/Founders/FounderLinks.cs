namespace RaftOrleans.Grains;

/// <summary>The routes from this process to the seats of the founding group. They follow the seats when those move.</summary>
internal sealed class FounderLinks : ISeatProcess
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, FounderLink> _byAddress = new(StringComparer.Ordinal);
    private readonly FoundingMembers _members;
    private readonly FounderFiles _files;
    private readonly CancellationToken _stop;
    private readonly Lazy<Task> _refreshing;
    private volatile FounderLink?[] _bySeat = [];
    private volatile Local? _local;

    public FounderLinks(FoundingMembers members, FounderFiles files, CancellationToken stop)
    {
        (_members, _files, _stop) = (members, files, stop);
        Seats = new SeatDirectory([.. members.Addresses.Select(static address => address.ToString())], members.Seats, this)
        {
            SeatedIn = members.Record?.Logs,
            Changed = Follow,
        };
        _refreshing = new Lazy<Task>(() => Task.Run(() => Seats.RefreshAsync(stop), CancellationToken.None));
        Follow();
    }

    /// <summary>Raised when a seat has another address.</summary>
    public event EventHandler? Moved;

    /// <summary>Raised when a connection to a seat has begun or ended.</summary>
    public event EventHandler? Changed;

    public SeatDirectory Seats { get; }

    /// <summary>The link to each seat, <c>n1</c> first; null for a number without a known seat.</summary>
    public IReadOnlyList<FounderLink?> BySeat => _bySeat;

    public TimeProvider Time => _members.Time;

    /// <summary>Keeps the table of seats fresh from now on. An Orleans client has no start, so its first question calls this.</summary>
    public void Start() => _ = _refreshing.Value;

    /// <summary>Completes when nothing writes to the files any more. The token of the constructor must be cancelled.</summary>
    public async Task StopAsync() =>
        await (_refreshing.IsValueCreated ? _refreshing.Value : Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Lets questions to an address stay in this process.</summary>
    public void AnswerHere(FounderAddress? address, IFounder founder) => _local = address is null ? null : new Local(address, founder);

    /// <returns>Null if the seat is unknown. The leader may be a founder that was added after these settings were written.</returns>
    public IFounder? ToSeat(int number) => _bySeat.ElementAtOrDefault(number - 1) is { } link ? Choose(link) : null;

    public IFounder To(string address) => Choose(LinkTo(address));

    /// <summary>The address of a seat, or why it cannot be reached. The link to this silo's own seat has only failed before it listened.</summary>
    public string Describe(FounderLink link) => (Choose(link) == link ? link.Failure?.Message : null) ?? link.Address.ToString();

    public async Task<SeatTable> ExchangeSeatsAsync(string address, SeatTable told, CancellationToken cancellationToken) =>
        (await To(address).AskAsync(new SeatsQuestion(told), cancellationToken)).Seats!;

    public Task WriteSeatsAsync(SeatTable table) => _files.WriteSeatsAsync(table);

    private IFounder Choose(FounderLink link) => _local is { } local && local.Address == link.Address ? local.Founder : link;

    private FounderLink LinkTo(string address)
    {
        lock (_lock)
        {
            if (!_byAddress.TryGetValue(address, out FounderLink? link))
            {
                _byAddress[address] = link = new FounderLink(_members, FounderAddress.TryParse(address)!, Seats, _stop)
                {
                    Changed = () => Changed?.Invoke(this, EventArgs.Empty),
                };
            }

            return link;
        }
    }

    private void Follow()
    {
        lock (_lock)
        {
            IReadOnlyList<string?> addresses = Seats.Addresses;
            _bySeat = [.. addresses.Select(address => address is null ? null : LinkTo(address))];
            foreach (string gone in _byAddress.Keys.Except(addresses.Concat(Seats.Members), StringComparer.Ordinal).OfType<string>().ToList())
            {
                // A connection ends by itself when the former holder stops listening.
                _byAddress.Remove(gone);
            }
        }

        Moved?.Invoke(this, EventArgs.Empty);
        Changed?.Invoke(this, EventArgs.Empty);
    }

    private sealed record Local(FounderAddress Address, IFounder Founder);
}
