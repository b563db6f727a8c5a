using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Core.Tests.Telemetry;

public sealed class RaftMeterTests
{
    [Fact]
    public void The_documentation_lists_every_instrument_as_it_is()
    {
        string[] documented =
        [
            .. File.ReadLines(Document()).SkipWhile(IsNoRow).TakeWhile(static line => !IsNoRow(line)),
        ];

        Assert.Equal(RaftMeter.Instruments.Select(Row), documented);
    }

    private static bool IsNoRow(string line) => !line.StartsWith("| `raft.", StringComparison.Ordinal);

    private static string Row(Instrument instrument)
    {
        string kind = instrument.GetType().Name.Split('`')[0].Replace("Observable", "", StringComparison.Ordinal);
        return $"| `{instrument.Name}` | {kind} | `{instrument.Unit}` | {instrument.Description} |";
    }

    private static string Document([CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "docs", "reference", "metrics.md");
}
