using System.Globalization;
using System.Text.Encodings.Web;

namespace RaftOrleans.Dashboard;

/// <summary>Writes a report as HTML. All text passes <see cref="Text"/>, which encodes it.</summary>
internal static class ClusterPage
{
    public static string Of(ClusterReport report) => Page(
        report.Health.ToString(),
        Text("p", report.Summary),
        Facts(
            ("Lost silos it survives", Number(report.LossesSurvived)),
            ("A rollout", !report.MayStopSilo ? "must wait"
                : report.Silos.Any(static silo => silo.StopWarning is not null) ? "interrupts the cluster"
                : "may continue"),
            ("Groups", Number(report.Groups)),
            ("In trouble", Number(report.GroupsInTrouble)),
            ("Version", report.Upgrade is null ? Number(report.ActiveVersion) : $"{Number(report.ActiveVersion)}; {report.Upgrade}"),
            ("Maintenance", report.IsInMaintenance ? "on" : "off")),
        Table("Silos", ["Silo", "State", "Zone", "Nodes", "Leaders", "Founder", "Versions"], rest: null, report.Silos.Select(static silo =>
            new[] { silo.Name, ClusterWords.StateOf(silo), silo.Zone ?? "-", Number(silo.Nodes), Number(silo.Leaders), silo.HasSeat ? "yes" : "no", silo.Versions?.ToString() ?? "-" })),
        Warnings(
        [
            .. report.Silos.Where(static silo => silo.Obstacle is not null).Select(static silo => $"silo '{silo.Name}': {silo.Obstacle}"),
            .. from silo in report.Silos where silo.StopWarning is not null select $"silo '{silo.Name}': {silo.StopWarning}",
            .. report.Warnings,
        ]),
        Table("Repairs in progress", ["Group", "Node", "From", "To", "Reason"], (report.RepairsWaiting, "waiting"), report.Repairs.Select(static repair =>
            new[] { repair.Group, repair.Node.ToString(), repair.From, repair.To, ClusterWords.Explain(repair.Reason) })),
        Table("Groups in trouble", ["Group", "Survives", "Reason"], (report.GroupsInTrouble - report.Troubles.Count, "in trouble"), report.Troubles.Select(static group =>
            new[] { group.Name, group.HasMajority ? Plural.Of(group.LossesSurvived, "lost silo") : "no majority", group.Reason })));

    public static string OfFailure(string reason) => Page("Unknown", Text("p", $"The cluster does not answer. {Prose.Sentence(reason)}"));

    /// <param name="health">A word that is also a class of the style.</param>
    private static string Page(string health, params string[] parts) =>
        $"""
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>{health} - Raft cluster</title>
        <link rel="stylesheet" href="?asset=style">
        <script defer src="?asset=script"></script>
        </head>
        <body>
        <header><span>Raft cluster</span><span id="age">Reload the page to update it.</span></header>
        <main id="raft-cluster">
        <h1 class="{health}">{health}</h1>
        {string.Join('\n', parts)}
        </main>
        </body>
        </html>
        """;

    private static string Facts(params (string Name, string Value)[] facts) =>
        Nest("dl", facts.Select(static fact => Nest("div", Text("dt", fact.Name), Text("dd", fact.Value))));

    private static string Warnings(string[] warnings) =>
        warnings.Length == 0 ? "" : Nest("section", Text("h2", "Warnings"), Nest("ul", warnings.Select(static warning => Text("li", warning))));

    /// <param name="rest">The rows that the report only counts.</param>
    private static string Table(string title, string[] columns, (int Count, string State)? rest, IEnumerable<string[]> rows)
    {
        string[] body = [.. rows.Select(static row => Row("td", row))];
        return Nest(
            "section",
            Text("h2", title),
            body.Length == 0 ? Text("p", "None.") : Nest("table", Nest("thead", Row("th", columns)), Nest("tbody", body)),
            rest is { Count: > 0 } more ? Text("p", $"{Number(more.Count)} more {more.State}.") : "");
    }

    private static string Row(string cell, string[] texts) => Nest("tr", texts.Select(text => Text(cell, text)));

    private static string Nest(string element, params IEnumerable<string> markup) => $"<{element}>{string.Concat(markup)}</{element}>";

    private static string Text(string element, string text) => Nest(element, HtmlEncoder.Default.Encode(text));

    private static string Number(int number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
