using System.Text.RegularExpressions;
using RaftOrleans.Lab;

namespace RaftOrleans.Silo.Tests;

public sealed class DamagedSettingsTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("silo-damaged-");

    [Fact]
    [Tier(Tier.Gate)]
    public void Each_damaged_value_of_the_shipped_file_gives_groups_that_run_or_an_error_with_its_line_or_key()
    {
        string text = File.ReadAllText(Path.Combine(RepositoryTop.Find(), "silo.json"));
        string path = Path.Combine(_directory.FullName, "silo.json");
        MatchCollection values = Regex.Matches(text, """(?<=: )("[^"]*"|\w+)""");
        Assert.InRange(values.Count, 15, 100);
        foreach ((Match value, string damage) in values.SelectMany(static _ => Damages.All, ValueTuple.Create))
        {
            foreach (string written in (string[])[damage, $"\"{damage}\""])
            {
                File.WriteAllText(path, text[..value.Index] + written + text[(value.Index + value.Length)..]);
                int line = 1 + text.AsSpan(0, value.Index).Count('\n');
                string key = text[..value.Index].Split('"')[^2];

                Exception? failure = Record.Exception(() => Run(Given.Read(SettingsFile.Read(path))));

                string place = $@"silo\.json(, line {line}\b|: .*(?i:{key}))";
                bool hasPlace = failure is SettingsException && Regex.IsMatch(failure.Message, place);
                Assert.True(failure is null || hasPlace, $"{written} in line {line}: {failure}");
            }
        }
    }

    [Fact]
    public void An_unknown_log_level_is_named_with_its_place()
    {
        Given.Settings(("Logging:LogLevel:Default", "debug"), ("Logging:LogLevel:Orleans", "3"));

        SettingsException refusal = Assert.Throws<SettingsException>(() => Given.Settings(("Logging:LogLevel:Default", "Loud")));

        Assert.StartsWith("test: Logging:LogLevel:Default is 'Loud'", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private static void Run(SiloSettings settings)
    {
        _ = WorldChooser.Choose(settings).World.Ports.ToArray();
        SimulatedLab.Run(new SimulatedLabOptions(), async lab =>
        {
            await lab.CreateGroupAsync(settings.Groups[0]);
            await lab.DelayAsync(TimeSpan.FromMilliseconds(400));
        });
    }
}
