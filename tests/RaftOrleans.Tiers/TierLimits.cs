using System.Globalization;

namespace RaftOrleans.Tests;

/// <summary>The checked-in file that says what each tier may start.</summary>
internal sealed class TierLimits
{
    public const string File = "tests/tier-limits.txt";

    private readonly Dictionary<(string Project, Tier Tier), (int Silos, int Processes)> _maximums = [];
    private readonly HashSet<string> _exceptions = [];

    public TierLimits(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            switch (line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                case []:
                    break;
                case ["own-silos", string name]:
                    _exceptions.Add(name);
                    break;
                case [string tier, string project, string silos, string processes]:
                    _maximums.Add(($"RaftOrleans.{project}", Enum.Parse<Tier>(tier, ignoreCase: true)), (Number(silos), Number(processes)));
                    break;
                default:
                    throw new FormatException(
                        $"{File} has the line '{line}'; write '<tier> <project> <silos> <processes>' or 'own-silos <class>'");
            }
        }

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    public static TierLimits Load()
    {
        using StreamReader reader = new(typeof(TierLimits).Assembly.GetManifestResourceStream(File)!);
        return new TierLimits(reader.ReadToEnd().Split(['\r', '\n']));
    }

    /// <summary>A project without a line may start nothing.</summary>
    public (int Silos, int Processes) Of(string project, Tier tier) => _maximums.GetValueOrDefault((project, tier));

    /// <summary>Whether a quick test may start silos of its own.</summary>
    public bool AllowsOwnSilos(string className) => _exceptions.Contains(className);
}
