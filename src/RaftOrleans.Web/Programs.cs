namespace RaftOrleans.Web;

/// <summary>What users type to start the programs: their names where they are installed as tools, else the way from the checkout.</summary>
internal static class Programs
{
    private static readonly bool AreInstalled =
        AppContext.BaseDirectory.Split('/', '\\').Any(static part => part is "raftorleans.tool" or "raftorleans.host");

    public static string Host => AreInstalled ? "raft-silo" : "dotnet run --project src/RaftOrleans.Silo";

    /// <summary>A page of the documentation, which tools do not bring along.</summary>
    public static string Page(string name) => $"docs/{name}{(AreInstalled ? " in the repository of RaftOrleans" : "")}";

    public static string Console => AreInstalled ? "raft" : "dotnet run --project src/RaftOrleans.Client --";
}
