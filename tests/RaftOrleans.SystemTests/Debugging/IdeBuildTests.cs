using System.Text.Json;

namespace RaftOrleans.SystemTests.Debugging;

[Tier(Tier.Long)]
public sealed class IdeBuildTests
{
    /// <summary>The constant makes the compiler run again over the output of the other kind of build.</summary>
    [Theory]
    [InlineData("Grains", "BuildingInsideVisualStudio=true", false)]
    [InlineData("Consensus", "BuildingByReSharper=true", false)]
    [InlineData("Consensus", "GenerateFullPaths=true", false)]
    [InlineData("Consensus", "Optimize=false", false)]
    [InlineData("Consensus", "BuildingInsideVisualStudio=true;Configuration=Release", true)]
    [InlineData("Consensus", "Configuration=Debug", true)]
    public async Task Only_a_build_for_a_debugger_is_not_optimized(string project, string properties, bool isOptimized)
    {
        string printed = await TestProcess.SucceedAsync(
            ["dotnet", "msbuild", $"src/RaftOrleans.{project}", $"-p:{properties}", "-getProperty:Optimize,DefineConstants"],
            RepositoryTop.Find());

        JsonElement found = JsonElement.Parse(printed).GetProperty("Properties");
        Assert.Equal(isOptimized, bool.Parse(found.GetProperty("Optimize").GetString()!));
        Assert.Equal(!isOptimized, found.GetProperty("DefineConstants").GetString()!.Split(';').Contains("UNOPTIMIZED"));
    }
}
