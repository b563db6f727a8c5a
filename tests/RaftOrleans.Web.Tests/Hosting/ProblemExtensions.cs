using System.Text.Json;

namespace RaftOrleans.Web.Tests;

internal static class ProblemExtensions
{
    /// <summary>The message of problem details.</summary>
    public static string Detail(this JsonElement problem) => problem.GetProperty("detail").GetString()!;

    public static string Reason(this JsonElement problem) => problem.GetProperty("reason").GetString()!;
}
