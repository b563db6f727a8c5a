using System.Globalization;
using System.Text;

namespace RaftOrleans.Grains;

/// <summary>The groups of a grain storage, as this silo's settings have them.</summary>
/// <param name="prefix">The name of a group without its number.</param>
internal sealed class StorageLayout(string storage, string prefix, int count)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    public string Name => storage;

    public StorageSpread Spread { get; } = new(prefix, count);

    /// <summary>Null until Orleans has created the storage.</summary>
    public StorageGroups? Documents { get; set; }

    /// <inheritdoc cref="Documents"/>
    public StateSerializer? States { get; set; }

    public string[] Groups => field ??= [.. Spread.Groups];

    /// <summary>The last group comes first, so that the list of groups shows their number as soon as one exists.</summary>
    public IEnumerable<string> InOrderOfCreation => Groups.SkipLast(1).Prepend(Groups[^1]);

    /// <summary>Whether it is a group's turn. Any other group that came before the last one would look like a smaller storage.</summary>
    public bool IsDue(string group, IReadOnlyCollection<string> existing) => group == Groups[^1] || existing.Contains(Groups[^1]);

    public static string Explain(string storage, int wanted, string made) =>
        $"{nameof(RaftGrainStorageOptions.Groups)} of grain storage '{storage}' is {wanted}, "
        + $"but its states are spread over {made} {(made == "1" ? "group" : "groups")},"
        + $" where they would not be found; it must be {made}";

    /// <summary>Says why the settings do not fit the cluster; null if they do.</summary>
    /// <param name="existing">The names of all groups.</param>
    /// <exception cref="LabException">The first group has to decide, and does not answer.</exception>
    public async Task<string?> FindMisfitAsync(IRaftGroups groups, IReadOnlyCollection<string> existing, CancellationToken cancellationToken)
    {
        int highest = existing.Select(Spread.NumberOf).DefaultIfEmpty().Max();
        if (highest == 0 || highest == count)
        {
            return null;
        }

        // The record counts, because an earlier version may have created surplus groups, and an operator may have deleted one.
        string made = (existing.Contains(Groups[0]) ? await ReadCountAsync(groups.Group(Groups[0]), cancellationToken) : null)
            ?? highest.ToString(CultureInfo.InvariantCulture);
        return made == count.ToString(CultureInfo.InvariantCulture) ? null : Explain(storage, count, made);
    }

    private static async Task<string?> ReadCountAsync(IRaftGroup first, CancellationToken cancellationToken)
    {
        ReadAnswer answer = await first.ReadAsync(DocumentCommand.Read(StorageSpread.CountName), within: ReadTimeout, cancellation: cancellationToken);
        return answer.Outcome != ReadOutcome.Answered ? throw new LabException(LabFailure.Unavailable, $"group '{first.Name}' does not answer")
            : DocumentAnswer.Read(answer.Result).Documents is [var record] ? Encoding.UTF8.GetString(record.Content.Span)
            : null;
    }
}
