using System.Web;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The world of the static site: <see cref="StartWorld"/>, or the preset that the address names.</summary>
internal sealed record TabWorld(bool IsPaper)
{
    private const string Parameter = "preset";

    /// <summary>The address that loads the site with this world.</summary>
    public string Address => IsPaper ? $"./?{Parameter}={PaperPreset.Name}" : "./";

    public static TabWorld Of(Uri address) =>
        new(string.Equals(HttpUtility.ParseQueryString(address.Query)[Parameter], PaperPreset.Name, StringComparison.OrdinalIgnoreCase));

    /// <param name="lab">A new live world with <see cref="StartWorld.Options"/>.</param>
    public Task BeginAsync(ILab lab) =>
        IsPaper ? lab.CreateGroupAsync(StartWorld.Group with { Options = PaperPreset.Options(isSimulated: true) }) : StartWorld.BeginAsync(lab);
}
