using static RaftOrleans.Grains.Tests.Hosting.ExistingApplication;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The way and order of the set-up do not matter, and the start reports what does not fit.</summary>
[Tier(Tier.Gate)]
public sealed class OneStartTests : IDisposable
{
    private readonly ExistingApplication _application = new();

    public void Dispose() => _application.Dispose();

    [Theory]
    [InlineData("data members", "raft-silo storage tuned")]
    [InlineData($"{RaftStorage} members", "raft-silo-with-data orleans lab")]
    [InlineData("Raft:LostAfter=9s", "data members storage")]
    [InlineData("data", "storage files lab")]
    public void Every_order_of_the_lines_gives_the_same_silo(string settings, string lines)
    {
        string[] all = lines.Split(' ');
        SiloPicture first = Picture($"{settings} {lines}");

        foreach (string order in from a in all from b in all.Except([a]) from c in all.Except([a, b]) select $"{a} {b} {c}")
        {
            AssertSame(first, Picture($"{settings} {order}"));
        }
    }

    [Theory]
    [InlineData("data")]
    [InlineData("data members Raft:Zone=east")]
    public void Code_and_configuration_give_the_same_silo(string settings)
    {
        SiloPicture configured =
            Picture($"{settings} {RaftStorage} Orleans:Reminders:ProviderType=Raft Orleans:GrainDirectory:Default:ProviderType=Raft orleans");

        // A section also fills the named options of its provider, as with Orleans' own.
        Type[] named = [typeof(RaftGrainStorageOptions), typeof(RaftProviderOptions), typeof(RaftGrainDirectoryOptions)];
        string[] services = Array.FindAll(
            configured.Services, line => !named.Any(type => line.Contains($"IConfigureOptions`1[{type}]", StringComparison.Ordinal)));

        AssertSame(configured with { Services = services }, Picture($"{settings} storage reminders directory"));
    }

    [Theory]
    [InlineData("data localhost storage")]
    [InlineData($"data members {RaftStorage} json orleans raft-silo")]
    public async Task A_state_survives_a_restart(string lines)
    {
        await _application.RunAsync(lines, static (_, notebook) => notebook.WriteAsync("kept"));

        await _application.RunAsync(lines, static async (_, notebook) => Assert.Equal(["kept"], await notebook.ReadAsync()));
    }

    [Theory]
    [InlineData($"data {RaftStorage} memory", "Raft is set up as the grain storage 'Default', .* by MemoryGrainStorage. Remove that line")]
    [InlineData("data reminders memory-reminders", "reminder table, .* by InMemoryReminderTable")]
    [InlineData("data directory own-directory", "grain directory 'default', but a later registration")]
    [InlineData("data members raft-silo localhost", @"clustering \(Members\), .* UseLocalhostClustering")]
    [InlineData("storage data-unannounced", "Raft:Data is set, but the silo was set up without it. Set it above")]
    [InlineData($"raft-silo {RaftStorage}", "Orleans:GrainStorage:Default:ProviderType is Raft, but the silo was set up without it")]
    [InlineData("members storage", "Raft:Data is not set")]
    [InlineData("data Raft:Member=127.0.0.1:5001 localhost storage", "did you mean Raft:Members")]
    [InlineData($"Raft:Dta=data {RaftStorage} orleans", "did you mean Raft:Data")]
    public void What_would_lose_data_is_refused_with_both_sides(string lines, string message) =>
        Assert.Matches(message, Assert.Throws<OrleansConfigurationException>(() => _application.Check(lines)).Message);

    [Theory]
    [InlineData("Raft:Members= raft-silo", "Raft:Members")]
    [InlineData("Raft:Members= raft-silo localhost", "Raft:Members")]
    [InlineData($"Raft:Members= {RaftStorage} orleans", "Raft:Members")]
    [InlineData("Raft:Members= localhost lab", "Raft:Members")]
    [InlineData("Raft:Cluster= raft-silo", "Raft:Cluster")]
    [InlineData("members storage files", "Raft:Members")]
    [InlineData("Raft:Secret=only-for-this-test Raft:Zone=east Raft:Silos=3 raft-silo", "Raft:Secret, Raft:Zone, Raft:Silos")]
    [InlineData("Raft:Self=none Raft:Seat=127.0.0.1:5001 storage", "Raft:Self, Raft:Seat")]
    public void A_silo_with_the_settings_of_a_cluster_runs_alone_only_on_request(string lines, string keys)
    {
        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => _application.Check($"data {lines}"));

        Assert.Matches($@"cluster \({keys}\) .* set Raft:Members, or Raft:Silos=1", refusal.Message);
        Assert.DoesNotContain("alone", _application.Check($"data {lines} Raft:Silos=1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data memory storage", "Raft is the grain storage 'Default', and replaces another one")]
    [InlineData("data database storage", "Raft is the grain storage 'Default', and replaces another one")]
    [InlineData("data members localhost raft-silo", "Raft is the clustering .* UseLocalhostClustering")]
    [InlineData("Raft:Dta=data storage", "did you mean Raft:Data")]
    [InlineData($"{RaftStorage} Orleans:GrainStorage:Default:Grups=2 orleans",
        "Default:Grups is not a setting and has no effect; did you mean Groups")]
    [InlineData($"{RaftStorage} Orleans:GrainStorage:Default:Raft:PreVot=false orleans", "did you mean PreVote")]
    [InlineData("Orleans:GrainStorage:DEFAULT:ProviderType=Raft orleans", "the name for all grains is 'Default'")]
    [InlineData("Raft:Name=one tuned raft-silo",
        "Raft:Name is 'one', but the application's code sets SiloOptions.SiloName to 'shop-a', which takes precedence")]
    [InlineData("tuned storage", "MaxMessageBodySize to 4194304, but its Raft groups may send")]
    public void Other_conflicts_and_mistyped_options_get_a_warning(string lines, string message) => Assert.Matches(message, _application.Check(lines));

    [Theory]
    [InlineData($"data members {RaftStorage} raft-silo storage reminders directory")]
    [InlineData("data storage wrapper")]
    [InlineData("data raft-silo")]
    [InlineData("data Raft:Secret=only-for-this-test Raft:Zone=east Raft:Silos=3 own-clustering storage")]
    [InlineData("data Orleans:Name=a Raft:Name=b Orleans:Endpoints:SiloPort=1 raft-silo")]
    public void A_set_up_without_a_conflict_gets_no_warning(string lines) => Assert.DoesNotContain("Raft", _application.Check(lines), StringComparison.Ordinal);

    private static void AssertSame(SiloPicture expected, SiloPicture found)
    {
        Assert.Equal(expected.Options, found.Options);
        Assert.Equal(expected.Services, found.Services);
    }

    private SiloPicture Picture(string lines) => SiloPicture.Of(_application, lines, typeof(RaftGrainsOptions), typeof(RaftClusteringOptions));
}
