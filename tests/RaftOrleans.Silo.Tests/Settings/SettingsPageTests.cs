using System.Collections;

namespace RaftOrleans.Silo.Tests;

/// <summary>docs/reference/settings.md says what the code says.</summary>
public sealed class SettingsPageTests
{
    /// <summary>Set to 1 to write the tables instead of comparing them.</summary>
    private const string Rewrite = "RAFT_REWRITE_SETTINGS";

    private static readonly string File = Path.Combine(RepositoryTop.Find(), "docs", "reference", "settings.md");

    [Fact]
    [Tier(Tier.Gate)]
    public void The_tables_are_those_of_the_code()
    {
        string page = System.IO.File.ReadAllText(File);
        string updated = SettingsPage.Update(page);
        if (Environment.GetEnvironmentVariable(Rewrite) == "1")
        {
            System.IO.File.WriteAllText(File, updated);
            return;
        }

        Assert.True(page == updated, $"the settings have changed and docs/reference/settings.md has not: run this test with {Rewrite}=1");
    }

    [Fact]
    public void Every_setting_is_in_a_table_with_its_meaning()
    {
        string page = System.IO.File.ReadAllText(File);
        Setting[] settings = [.. Setting.Of(new SiloSettings()), .. Setting.Of(new GroupSettings(), "Groups:0")];

        Assert.True(settings.Length > 35, $"only {settings.Length} settings were found");
        Assert.DoesNotContain(settings, setting => !page.Contains($"| `{setting.Key}{(setting.About.IsList ? ":0" : "")}` |", StringComparison.Ordinal));
        Assert.DoesNotContain(settings, static setting => !setting.About.Meaning.EndsWith('.'));
    }

    [Fact]
    public void Every_key_of_the_tables_of_the_host_gets_a_warning_with_single_underscores()
    {
        string[] keys =
        [
            .. System.IO.File.ReadLines(File).SkipWhile(static line => line != "## The host")
                .Where(static line => line.StartsWith("| `", StringComparison.Ordinal))
                .Select(static row => row.Split('`')[1])
                .Where(static key => key.Contains(':', StringComparison.Ordinal)),
        ];

        Assert.True(keys.Length > 60, $"only {keys.Length} keys were found");
        Assert.All(keys, static key => Assert.Single(IgnoredVariables.Warnings(new Hashtable { [$"RAFT_{key.Replace(':', '_')}"] = "x" })));
    }

    [Fact]
    public void A_changed_table_is_written_anew_and_other_text_stays()
    {
        string updated = SettingsPage.Update("Before.\n\n<!-- table: Logs -->\n| old |\n\nAfter.\n");

        Assert.StartsWith("Before.\n\n<!-- table: Logs -->\n| setting |", updated, StringComparison.Ordinal);
        Assert.Contains("| `Logs:Path` | none | a directory |", updated, StringComparison.Ordinal);
        Assert.EndsWith(" |\n\nAfter.\n", updated, StringComparison.Ordinal);
    }
}
