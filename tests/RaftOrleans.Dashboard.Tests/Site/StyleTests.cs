using System.Runtime.CompilerServices;

namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class StyleTests
{
    /// <summary>The build joins the styles, and takes a backslash for a part of a path: users saw "/2713" instead of a check mark.</summary>
    [Fact]
    public void Styles_have_signs_and_no_escapes()
    {
        string[] styles = Directory.GetFiles(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../src/RaftOrleans.Lab.Dashboard"), "*.css", SearchOption.AllDirectories);
        Assert.NotEmpty(styles);
        Assert.All(styles, static style => Assert.DoesNotContain('\\', File.ReadAllText(style)));
    }

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
