using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftOrleans.Silo;

/// <summary>
/// Keeps files with the logs of all nodes current while the host runs (<c>Logs:Path</c>): <c>n1.txt</c> and <c>n1.json</c> for the group
/// <c>default</c>, and a directory of its own for each other group. The files of a node that does not run stay as they are.
/// </summary>
/// <remarks>
/// After a change the host writes all files of a node anew. The longer that takes, the longer is the pause after it, so that it costs at most
/// a tenth of the time. The pause has a limit, because a round may also have waited for a node or for a busy machine.
/// </remarks>
internal sealed partial class LogFiles(ILab lab, string path, ILogger<LogFiles> logger) : BackgroundService
{
    private const int Page = 1_000;
    private const int PausePerWork = 9;
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LastLook = TimeSpan.FromSeconds(1);

    /// <summary>The status of each node when the host wrote its files.</summary>
    private readonly Dictionary<(string Group, NodeId Node), NodeStatus> _written = [];

    private string? _complaint;

    internal static TimeSpan PauseAfter(TimeSpan round) => new(Math.Clamp(PausePerWork * round.Ticks, ShortestPause.Ticks, LongestPause.Ticks));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            long start = Stopwatch.GetTimestamp();
            await WriteAsync(stoppingToken);
            await Task.Delay(PauseAfter(Stopwatch.GetElapsedTime(start)), stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // The last changes, while the nodes still answer.
        using CancellationTokenSource last = new(LastLook);
        await WriteAsync(last.Token);
    }

    private async Task WriteAsync(CancellationToken cancellation)
    {
        string? complaint = null;
        try
        {
            foreach (string group in await lab.GetGroupsAsync(cancellation))
            {
                GroupStatus status = await lab.Group(group).GetStatusAsync(cancellation);
                foreach (NodeStatus node in status.Nodes.Where(node => node.Health == NodeHealth.Running && HasChanged(group, node)))
                {
                    LogFile file = await ReadAsync(lab.Group(group), node, cancellation);
                    file.Write(GroupFolder.Below(path, group));
                    _written[(group, node.Id)] = node;
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            complaint = failure.Message;
        }
        catch (Exception passing) when (passing is LabException or OperationCanceledException)
        {
            // A group was deleted or a node has crashed in this moment. The next round sees what there is.
        }

        if (complaint is not null && complaint != _complaint)
        {
            LogCannotWrite(path, complaint);
        }

        _complaint = complaint;
    }

    private bool HasChanged(string group, NodeStatus node) => !_written.TryGetValue((group, node.Id), out NodeStatus? before)
        || (before.Term, before.VotedFor, before.CommitIndex, before.LastApplied, before.LastIndex, before.FirstIndex)
            != (node.Term, node.VotedFor, node.CommitIndex, node.LastApplied, node.LastIndex, node.FirstIndex);

    private async Task<LogFile> ReadAsync(ILabGroup group, NodeStatus node, CancellationToken cancellation)
    {
        List<LogFileEntry> log = [];
        IReadOnlyList<LogLine> lines;
        do
        {
            lines = await group.ReadLogAsync(node.Id, log is [.., var last] ? last.Index + 1 : 1, Page, cancellation);
            log.AddRange(lines.Select(LogFileEntry.From));
        }
        while (lines.Count == Page);

        ReadRequest own = new(default, ReadConsistency.Stale);
        StatePage? state = await WholeState.ReadAsync(lab, group, own, node.Id, cancellation: cancellation);
        if (state is { Answer.Outcome: not ReadOutcome.Answered })
        {
            throw new LabException(LabFailure.Unavailable, $"{node.Id} does not show its state");
        }

        return new LogFile
        {
            NodeId = node.Id.ToString(),
            CurrentTerm = node.Term,
            VotedFor = node.VotedFor.IsNone ? null : node.VotedFor.ToString(),
            CommitIndex = node.CommitIndex,
            Log = log,
            StateMachine = state?.State ?? new Dictionary<string, System.Text.Json.JsonElement>(),
        };
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The logs of the nodes cannot be written to {Path}: {Reason}")]
    private partial void LogCannotWrite(string path, string reason);
}

/// <summary>Names the folder of a group's files: the name of the group, unless that name means something else on this machine.</summary>
internal static partial class GroupFolder
{
    // Names of groups cannot contain it.
    private const char Mark = '~';

    public static string Below(string path, string group) =>
        group == RaftApiOptions.DefaultGroup ? path : Path.Combine(path, Of(group, OperatingSystem.IsLinux()));

    public static string Of(string group, bool isCaseSensitive) => IsTaken().IsMatch(group) ? $"{Mark}{Mark}{WithoutCapitals(group)}{Mark}"
        : isCaseSensitive ? group
        : WithoutCapitals(group);

    private static string WithoutCapitals(string group) =>
        string.Concat(group.Select(static letter => char.IsAsciiLetterUpper(letter) ? $"{Mark}{char.ToLowerInvariant(letter)}" : $"{letter}"));

    // The files of the default group, and on Windows the names of devices and names that end with a point.
    [GeneratedRegex(
        @"^(n\d+(\.\d+)?\.(txt|json|log|log\.old)|(con|prn|aux|nul|com\d|lpt\d)(\..*)?|.*\.)$",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase,
        Timeout.Infinite)]
    private static partial Regex IsTaken();
}
