namespace RaftOrleans.Grains;

/// <summary>Asks the other silos how far their stop has come. For one caller at a time.</summary>
internal sealed class StoppingSilos(ISiloStatusOracle silos, SiloPosts posts, SiloLinks links)
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(25);

    private readonly Dictionary<SiloAddress, Inquiry> _inquiries = [];

    /// <summary>Keeps the stages that are known, and forgets all questions.</summary>
    public void BeginPhase()
    {
        foreach ((SiloAddress silo, Inquiry earlier) in _inquiries.ToArray())
        {
            _inquiries[silo] = new Inquiry { Stage = earlier.Stage };
        }
    }

    /// <param name="awaited">The silos below this stage are asked again; null to ask none.</param>
    public StopPeer[] Look(StopStage? awaited) =>
    [
        .. from silo in silos.GetApproximateSiloStatuses()
           where silo.Value is SiloStatus.Active or SiloStatus.ShuttingDown && !silo.Key.Equals(silos.SiloAddress)
           select LookAt(silo.Key, silo.Value, awaited),
    ];

    private StopPeer LookAt(SiloAddress silo, SiloStatus status, StopStage? awaited)
    {
        Inquiry inquiry = _inquiries.GetValueOrDefault(silo) ?? (_inquiries[silo] = new Inquiry());
        if (inquiry.Stage < awaited && !inquiry.IsOpen && (inquiry.AskedAt == 0 || inquiry.Age >= AskAgainAfter))
        {
            inquiry.AskAsync(posts.Of(silo)).Ignore();
        }

        SiloLink? link = links.Find(silo);
        return new StopPeer(silos.TryGetSiloName(silo, out string? name) ? name : silo.ToString(), status, inquiry.Stage)
        {
            HasAnswered = inquiry.HasAnswered,
            Unanswered = inquiry.HasFailed ? TimeSpan.MaxValue : inquiry.IsOpen ? inquiry.Age : TimeSpan.Zero,
            GoesFirst = silo.CompareTo(silos.SiloAddress) < 0,
            IsSilent = link is { IsPresent: false },
            HasHungUp = link is { HasHungUp: true },
        };
    }

    /// <summary>The questions to one silo in one phase. Answers arrive on the scheduler of the lifecycle, between two looks.</summary>
    private sealed class Inquiry
    {
        public StopStage Stage { get; set; }

        public long AskedAt { get; private set; }

        public bool IsOpen { get; private set; }

        public bool HasAnswered { get; private set; }

        public bool HasFailed { get; private set; }

        public TimeSpan Age => HostClock.Time.GetElapsedTime(AskedAt);

        public async Task AskAsync(ISiloPost post)
        {
            (AskedAt, IsOpen) = (HostClock.Time.GetTimestamp(), true);
            Task<SiloTraits> answer = Task.Run(post.GetTraits);
            await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            Stage = answer.IsCompletedSuccessfully ? (await answer).Stop : Stage;
            (HasAnswered, HasFailed, IsOpen) = (answer.IsCompletedSuccessfully, !answer.IsCompletedSuccessfully, false);
        }
    }
}
