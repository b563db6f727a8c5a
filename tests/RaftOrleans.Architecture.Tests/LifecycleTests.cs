namespace RaftOrleans.Architecture.Tests;

public class LifecycleTests
{
    [Fact]
    public void One_table_alone_chooses_the_stages_of_Orleans() => Assert.Equal(
        ["SiloSteps.cs"],
        Repository.Files("src", "*.cs")
            .Where(static file => File.ReadAllText(file).Contains("ServiceLifecycleStage", StringComparison.Ordinal))
            .Select(Path.GetFileName));
}
