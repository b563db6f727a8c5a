using System.Diagnostics;

namespace RaftOrleans.Silo;

/// <summary>Tells elections and faults in the host's terminal, and appends the events of each node to its file below <c>Logs:Path</c>.</summary>
/// <param name="since">The world's time at the start of the host.</param>
internal sealed class EventPrinter(ILab lab, SiloSettings settings, TimeSpan since, TextWriter output)
{
    /// <summary>A new group takes the place of the oldest one that the settings do not name.</summary>
    public const int MaxGroups = 16;

    /// <summary>A longer file becomes the node's one old file.</summary>
    public const int MaxFileBytes = 1 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>A long list of groups is read less often.</summary>
    private static readonly TimeSpan PausePerGroup = TimeSpan.FromMilliseconds(1);

    private readonly LimitedLines _terminal = new(output);
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly HashSet<string> _configured = [.. settings.Groups.Take(MaxGroups / 2).Select(static group => group.Name)];
    private readonly List<GroupFollower> _followers = [];
    private HashSet<string> _known = [];
    private bool _hasToldLimit;

    public async Task RunAsync(CancellationToken stopping)
    {
        if (settings.Logs is { Follow: LogSettings.Off, Path: null })
        {
            return;
        }

        // The list may take long while a silo is lost, which is just when there is something to tell.
        Task<IReadOnlyList<string>?> listing = ListAsync(TimeSpan.Zero, stopping);
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            List<GroupFollower> ended = _followers.FindAll(static follower => follower.HasEnded);
            _terminal.Write([.. _followers.SelectMany(Take)], Stopwatch.GetElapsedTime(_start));
            foreach (GroupFollower follower in ended)
            {
                // A new group may get the same name.
                _known.Remove(follower.Name);
                await DropAsync(follower);
            }

            if (listing.IsCompleted && !stopping.IsCancellationRequested)
            {
                await FollowNewAsync(await listing ?? [.. _known], stopping);
                listing = ListAsync((Interval / 2) + (PausePerGroup * _known.Count), stopping);
            }
        }

        await Task.WhenAll(_followers.Select(static follower => follower.DisposeAsync().AsTask()));
    }

    private static string Line(LabEvent happened, GroupFollower group, string label)
    {
        // A user's own node words its failures, and control characters could drive the terminal.
        string sentence = string.Concat(Narrator.Story(happened, Membership.None).Select(static letter => char.IsControl(letter) ? ' ' : letter));
        return $"{EventTimeColumn.InWords(happened.Time.TotalMilliseconds),12}  {label}{Names.InSentence(sentence, group.HasNumberedNodes)}";
    }

    private static void Append(string folder, GroupFollower group, List<LabEvent> events)
    {
        try
        {
            foreach (IGrouping<int, LabEvent> own in events.Where(static happened => !happened.Node.IsNone).GroupBy(static happened => happened.Node.Number))
            {
                string file = Path.Combine(Directory.CreateDirectory(folder).FullName, $"{NodeId.Of(own.Key)}.log");
                if (new FileInfo(file) is { Exists: true, Length: >= MaxFileBytes })
                {
                    File.Move(file, $"{file}.old", overwrite: true);
                }

                File.AppendAllLines(file, own.Select(happened => Line(happened, group, "")));
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // LogFiles writes to the same folder, and reports that it cannot.
        }
    }

    /// <summary>Appends the new events of a group to its files.</summary>
    /// <returns>The lines for the terminal.</returns>
    private IEnumerable<string> Take(GroupFollower group)
    {
        List<LabEvent> events = group.Take();
        if (settings.Logs.Path is { } path)
        {
            Append(GroupFolder.Below(path, group.Name), group, events);
        }

        List<LabEvent> told = NodeId.TryParse(settings.Logs.Follow, out NodeId node) ? events.FindAll(happened => happened.Concerns(node))
            : settings.Logs.Follow == LogSettings.All ? events.FindAll(group.Headlines.Admit)
            : [];
        return told.Select(happened => Line(happened, group, group.Name == RaftApiOptions.DefaultGroup ? "" : $"[{group.Name}] "));
    }

    private async Task<IReadOnlyList<string>?> ListAsync(TimeSpan after, CancellationToken stopping)
    {
        try
        {
            await Task.Delay(after, stopping);
            return await lab.GetGroupsAsync(stopping);
        }
        catch (Exception passing) when (passing is LabException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task FollowNewAsync(IReadOnlyList<string> groups, CancellationToken stopping)
    {
        foreach (string name in groups.Where(name => !_known.Contains(name)).OrderByDescending(_configured.Contains).Take(MaxGroups))
        {
            if (!_followers.Exists(follower => follower.Name == name))
            {
                _followers.Add(new GroupFollower(lab.Group(name), since, stopping));
            }
        }

        _known = [.. groups];
        while (_followers.Count > MaxGroups)
        {
            await DropAsync(_followers.First(follower => !_configured.Contains(follower.Name)));
        }

        if (groups.Count > MaxGroups && !_hasToldLimit)
        {
            _hasToldLimit = true;
            await output.WriteLineAsync(
                $"The host prints the events of at most {MaxGroups} groups. For any other: raft events --follow --group NAME",
                CancellationToken.None);
        }
    }

    private ValueTask DropAsync(GroupFollower follower)
    {
        _followers.Remove(follower);
        return follower.DisposeAsync();
    }
}
