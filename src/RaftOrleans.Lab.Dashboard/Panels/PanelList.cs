namespace RaftOrleans.Lab.Dashboard;

/// <summary>All panels. A new one needs a line here; navigation, address and pages follow.</summary>
internal static class PanelList
{
    /// <summary>Name of the page with the ring and all that can be done to a group.</summary>
    public const string Cluster = "cluster";

    /// <summary>In their order on the screen; the first page opens first.</summary>
    public static IReadOnlyList<PanelDescription> All { get; } =
    [
        new("start", StartTexts.Title, "play_circle", typeof(StartPanel), PanelPlace.Page) { IsCalm = true },
        new(Cluster, ClusterTexts.Title, "hub", typeof(ClusterPanel), PanelPlace.Page),
        new("logs", LogTexts.Title, "view_column", typeof(LogPanel), PanelPlace.Page),
        new("messages", SpaceTimeTexts.Title, "timeline", typeof(SpaceTimePanel), PanelPlace.Page),
        new("data", KeysTexts.Title, "database", typeof(KeysPanel), PanelPlace.Page) { IsFolded = true },
        new("checks", ChecksTexts.Title, "fact_check", typeof(ChecksPanel), PanelPlace.Page) { IsFolded = true },
        new("charts", ChartsTexts.Title, "monitoring", typeof(ChartsPanel), PanelPlace.Page) { IsFolded = true },
        new("groups", GroupTexts.Title, "tune", typeof(GroupsPanel), PanelPlace.Page) { IsFolded = true, IsApart = true },
        new("scenarios", ScenarioTexts.Title, "school", typeof(ScenariosPanel), PanelPlace.Page) { IsApart = true, IsCalm = true, HasLessons = true },
        new("search", SearchTexts.Title, "bug_report", typeof(SearchPanel), PanelPlace.Page) { IsFolded = true, IsApart = true, IsCalm = true, HasLessons = true },
        new("compare", ComparisonTexts.Title, "compare_arrows", typeof(ComparisonPanel), PanelPlace.Page) { IsFolded = true, IsApart = true, IsCalm = true },
        new("lights", ChecksTexts.Strip, "traffic", typeof(ChecksStrip), PanelPlace.Strip),
        new("time", TimeTexts.Title, "schedule", typeof(TimeStrip), PanelPlace.Strip)
        {
            WhyNot = static world => world.VirtualTime ? null : TimeTexts.Unavailable,
        },
        new("keys", ClusterTexts.Keys, "keyboard", typeof(GroupKeys), PanelPlace.Strip),
        new("step", TimeTexts.LastStep, "skip_next", typeof(StepPanel), PanelPlace.Beside),
        new("selection", SelectionTexts.Title, "ads_click", typeof(SelectionPanel), PanelPlace.Beside),
        new("story", StoryTexts.Title, "history_edu", typeof(StoryPanel), PanelPlace.Beside),
    ];

    /// <summary>The page of a name; the first page for an unknown name.</summary>
    public static PanelDescription Page(string name) => At(PanelPlace.Page).FirstOrDefault(page => page.Name == name) ?? At(PanelPlace.Page).First();

    public static IEnumerable<PanelDescription> At(PanelPlace place) => All.Where(panel => panel.Place == place);
}

/// <summary>A panel of the dashboard.</summary>
/// <param name="Name">Its name in the address, one word.</param>
/// <param name="Icon">A name in <see cref="IconShapes"/>.</param>
/// <param name="Component">A component that inherits <see cref="DashboardPanel"/>.</param>
public sealed record PanelDescription(string Name, string Title, string Icon, Type Component, PanelPlace Place)
{
    /// <summary>Whether it works without a group.</summary>
    public bool IsApart { get; init; }

    /// <summary>Whether it is shown without the strips, as pages about other runs than the live one are. Their keys work all the same.</summary>
    public bool IsCalm { get; init; }

    /// <summary>Whether a lesson takes its place, if the address names one.</summary>
    public bool HasLessons { get; init; }

    /// <summary>Why a world cannot have the panel, or null. The page shows the reason instead.</summary>
    public Func<LabCapabilities, string?> WhyNot { get; init; } = static _ => null;

    /// <summary>Whether the navigation lists the page only under "More".</summary>
    internal bool IsFolded { get; init; }
}

public enum PanelPlace
{
    /// <summary>A page of its own, with an entry in the navigation.</summary>
    Page,

    /// <summary>A card beside the ring, on the page of the cluster.</summary>
    Beside,

    Strip,
}
