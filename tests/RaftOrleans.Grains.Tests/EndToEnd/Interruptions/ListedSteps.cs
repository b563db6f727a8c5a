using System.Globalization;

namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary>
/// The steps that each operation takes without a mishap. They are checked in, because finding them takes a cluster for each operation.
/// </summary>
/// <remarks>A line of the file has the operation, a kind of step, and how often it is taken.</remarks>
internal static class ListedSteps
{
    private const string Separator = " | ";

    private static readonly string ListFile =
        Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.Grains.Tests", "EndToEnd", "Interruptions", "steps.txt");

    /// <summary>The steps of an operation, grouped by their names.</summary>
    public static Step[][] KindsOf(string operation) =>
    [
        .. from line in File.ReadLines(ListFile)
           let fields = line.Split(Separator)
           where fields[0] == operation
           let count = int.Parse(fields[2], CultureInfo.InvariantCulture)
           select Enumerable.Range(0, count).Select(repetition => new Step(fields[1], repetition)).ToArray(),
    ];

    public static void Replace(string operation, Step[] steps)
    {
        IEnumerable<string> others = File.ReadAllLines(ListFile).Where(line => line.Split(Separator)[0] != operation);
        IEnumerable<string> own = steps.CountBy(static step => step.Name)
            .Select(kind => string.Join(Separator, operation, kind.Key, kind.Value));
        File.WriteAllLines(ListFile, others.Concat(own).Order(StringComparer.Ordinal));
    }
}
