using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>
/// Rejects a build that lacks what this library needs of .NET and Orleans. The start would hang, or fail without a remedy.
/// </summary>
internal static class RuntimeNeeds
{
    /// <summary>Trimming removes this class of .NET, which hardly any program uses. It would keep one whose name is a constant.</summary>
    private static bool IsTrimmed =>
        typeof(object).Assembly.GetType(string.Join('.', "System.Globalization", "KoreanLunisolarCalendar")) is null;

    /// <exception cref="OrleansConfigurationException">The message names the property of the project.</exception>
    public static void RequireForSilo() => Require("silo", IsTrimmed);

    /// <inheritdoc cref="RequireForSilo"/>
    public static void RequireForClient() => Require("client", isTrimmed: false);

    private static void Require(string host, bool isTrimmed)
    {
        if (FindLack(isTrimmed) is var (cause, remedy))
        {
            throw new OrleansConfigurationException(
                $"the {host} cannot start, because {cause}."
                + $" Set {remedy} in the project, or with '#:property' in a file-based application");
        }

        OrleansVersion.Require(host, OrleansVersion.Missing);
    }

    private static (string Cause, string Remedy)? FindLack(bool isTrimmed)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return ("Orleans generates code at run time, which a build for native AOT forbids", "PublishAot=false");
        }

        if (isTrimmed)
        {
            return ("trimming has removed code that Orleans and RaftOrleans find by reflection", "PublishTrimmed=false");
        }

        return JsonSerializer.IsReflectionEnabledByDefault
            ? null
            : ("RaftOrleans needs reflection in JSON, which is off", "JsonSerializerIsReflectionEnabledByDefault=true");
    }
}
