using System.Net;

namespace RaftOrleans.Grains;

/// <content>What a silo finds out about the founders before it takes part in their group. None of it changes any founder.</content>
internal sealed partial class FoundingGroup
{
    private const int MaxQuestions = 5;

    /// <summary>A closed port answers sooner. The first handshake of a busy process can take longer than a question for the status waits.</summary>
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromMilliseconds(900);

    /// <summary>Whether this silo listens elsewhere than it advertises, so that a running silo can have the same address.</summary>
    public bool IsForwarded => _members.Listen is not null;

    /// <summary>The seats as IP addresses with ports, because the same names may lead to other machines in another network.</summary>
    public async Task<IReadOnlyList<string>> FindPlacesAsync(CancellationToken cancellation)
    {
        FounderAddress[] seats = [.. _links.BySeat.OfType<FounderLink>().Select(static link => link.Address)];
        return [.. seats.Zip(await _members.Network.ResolveAsync(seats, cancellation), (seat, found) => $"{(found is [var first, ..] ? seat with { Host = HostOf(first) } : seat)}")];

        // Many systems resolve their own name to loopback.
        string HostOf(IPAddress found) => $"{(IPAddress.IsLoopback(found) && _members.SiloAddress is { } own && !IPAddress.IsLoopback(own) ? own : found)}";
    }

    /// <summary>Looks for a running founder with this silo's log. This silo must not listen yet.</summary>
    /// <param name="places">What <see cref="FindPlacesAsync"/> gave when the files were last used.</param>
    /// <returns>Its place, or null.</returns>
    public async Task<string?> FindOwnLogAsync(IReadOnlyList<string> places, CancellationToken cancellation)
    {
        IEnumerable<IPEndPoint> asked = places.Select(static place => IPEndPoint.TryParse(place, out IPEndPoint? endpoint) ? endpoint : null).OfType<IPEndPoint>();
        return Node is null ? null : (await Task.WhenAll(asked.Select(place => AskForOwnLogAsync(place, cancellation)))).FirstOrDefault(static place => place is not null);
    }

    /// <summary>Whether the other founders have a majority.</summary>
    public async Task<bool> AnswersWithoutThisSiloAsync(CancellationToken cancellation)
    {
        for (int question = 1; Node is null || _links.BySeat.Count > 1; question++)
        {
            long start = _members.Time.GetTimestamp();
            GroupStatus status = await Group.GetStatusAsync(cancellation);
            bool canAnswer = !status.Leader.IsNone || status.Nodes.Count(static node => node.Health == NodeHealth.Running) > status.Nodes.Count / 2;
            if (canAnswer || question == MaxQuestions || _members.Time.GetElapsedTime(start) < SlowAnswer)
            {
                return canAnswer;
            }
        }

        return false;
    }

    private async Task<string?> AskForOwnLogAsync(IPEndPoint place, CancellationToken cancellation)
    {
        // An address that is gone costs only the short time of a probe.
        if (await PortProbe.RunAsync(place, _members.Network, _members.Time, cancellation) != PortState.Open)
        {
            return null;
        }

        // Another cluster may have the address by now, so its table of seats must not reach this silo's.
        using TimeLimit limit = new(SharedSecret.Patience, _members.Time, cancellation);
        FounderLink link = new(_members, new FounderAddress($"{place.Address}", place.Port), new SeatDirectory([], SeatTable.Empty, _links), limit.Token);
        try
        {
            FounderAnswer answer = await link.AskAsync(new WhoQuestion(new FounderIdentity(0, _founder.Log, null, false, [])), limit.Token);
            return answer.Who?.Log == _founder.Log ? $"{place}" : null;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            await limit.CancelAsync();
        }
    }
}
