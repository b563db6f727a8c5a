using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static RaftOrleans.Grains.Tests.Hosting.ExistingApplication;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>An application keeps its data unless it asks for memory.</summary>
[Tier(Tier.Gate)]
public sealed class MemoryTests : IDisposable
{
    private const string NoMemory = "Raft:AllowInMemory=";

    private readonly ExistingApplication _application = new();

    public void Dispose() => _application.Dispose();

    [Theory]
    [InlineData("raft-silo")]
    [InlineData("storage")]
    [InlineData("localhost reminders")]
    [InlineData("own-clustering directory")]
    [InlineData($"{RaftStorage} orleans")]
    [InlineData("localhost lab group")]
    [InlineData("storage disks-in-memory")]
    public void Every_way_to_add_the_library_needs_a_directory_or_the_setting(string lines)
    {
        Exception refusal = Assert.Throws<OrleansConfigurationException>(() => _application.Check($"{NoMemory} {lines}"));

        Assert.Matches("only in memory.* set Raft:Data .* Raft:AllowInMemory=true", refusal.Message);
        Assert.DoesNotContain("memory", _application.Check($"Raft:AllowInMemory=true {lines}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data raft-silo", true)]
    [InlineData("storage files", true)]
    [InlineData("storage disks-in-database", false)]
    [InlineData("localhost lab", false)]
    [InlineData("development raft-silo", true)]
    [InlineData("development members raft-silo", true)]
    [InlineData($"development {RaftStorage} orleans", true)]
    [InlineData("development storage disks-in-database", false)]
    [InlineData("development Raft:AllowInMemory=true raft-silo", false)]
    [InlineData("development localhost lab", false)]
    public void A_silo_that_loses_nothing_by_surprise_is_accepted(string lines, bool hasFiles)
    {
        _application.Check($"{NoMemory} {lines}");

        Assert.Equal(hasFiles, Directory.Exists(_application.Data));
    }

    [Fact]
    public void Development_does_not_take_the_disks_out_of_a_grain_storage() => Assert.Contains(
        "name it in AddRaftGrains",
        Assert.Throws<OrleansConfigurationException>(
            () => _application.Check($"{NoMemory} development raft-silo disks-by-options")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void In_development_an_instance_has_the_directory_of_the_port_that_its_code_sets()
    {
        using IHost host = _application.Build("development storage tuned");

        Assert.Equal(Path.Combine(_application.Data, $"silo-{_application.Ports[2]}"), host.Get<WriteAheadLog>().Path);
    }

    [Fact]
    [Tier(Tier.Quick)]
    public void A_test_project_never_gets_the_directory_of_its_user()
    {
        IServiceCollection services = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development }).Services;

        Assert.Null(DevelopmentData.Find(services));
    }

    [Fact]
    [Tier(Tier.Quick)]
    public void All_builds_of_a_project_share_a_directory_that_no_other_application_has()
    {
        using TemporaryDirectory projects = new();

        Assert.Equal(NameOf("Api", "shop", "bin/Debug/"), NameOf("Api", "shop", "out"));
        Assert.NotEqual(NameOf("Api", "shop", "out"), NameOf("Api", "bank", "out"));
        Assert.NotEqual(NameOf("Api", "shop", "out"), NameOf("Web", "shop", "out"));

        string NameOf(string application, string project, string build)
        {
            string program = Directory.CreateDirectory(projects.At($"{project}/{build}")).FullName;
            File.WriteAllText(projects.At($"{project}/{project}.csproj"), "");
            return DevelopmentData.NameOf(application, DevelopmentData.FindProject(program)!);
        }
    }
}
