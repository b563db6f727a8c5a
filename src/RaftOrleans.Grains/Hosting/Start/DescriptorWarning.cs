using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Names a low limit of file descriptors at the start. .NET reports their lack as "Out of memory".</summary>
/// <remarks>It only warns, because a silo of a large cluster has nodes of only some groups.</remarks>
internal sealed partial class DescriptorWarning(
    IEnumerable<StorageLayout> storages, IOptions<RaftGrainsOptions> options, ILogger<DescriptorWarning> logger) : IConfigurationValidator
{
    /// <summary>For the assemblies that are still to load, the log and the connections.</summary>
    private const int ForSilo = 256;

    /// <summary>For a store with the ten tables at which a compaction begins.</summary>
    private const int ForStore = 20;

    private const string LimitRow = "Max open files";

    private readonly ILogger _logger = new GuardedLogger(logger);

    /// <summary>Where Linux describes this process.</summary>
    internal string Process { get; init; } = "/proc/self";

    public void ValidateConfiguration()
    {
        int stores = options.Value.Engine == RaftEngine.Memory ? 0 : storages.Sum(static storage => storage.Groups.Length);
        if (Measure() is var (open, limit) && open + ForSilo + (stores * ForStore) is var needed && needed > limit)
        {
            LogTooFew(limit, needed);
        }
    }

    /// <returns>Null if the system does not tell, or has no limit.</returns>
    private (int Open, long Limit)? Measure()
    {
        try
        {
            string? limit = File.ReadLines(Path.Combine(Process, "limits"))
                .FirstOrDefault(static row => row.StartsWith(LimitRow, StringComparison.Ordinal))?[LimitRow.Length..].Trim().Split(' ')[0];
            return long.TryParse(limit, CultureInfo.InvariantCulture, out long number)
                ? (Directory.GetFileSystemEntries(Path.Combine(Process, "fd")).Length, number)
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This silo has too few file descriptors: its limit of open files is {Limit}, and it may need {Needed} or more."
            + " Raise the hard limit to 65536 with ulimit -n, LimitNOFILE of systemd or --ulimit nofile of Docker")]
    private partial void LogTooFew(long limit, int needed);
}
