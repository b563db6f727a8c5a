using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Chooses the directory of an application that runs in Development without <c>Raft:Data</c>.</summary>
/// <remarks>No other environment gets one: a container would lose it, and a silo that misses its settings file would run alone.</remarks>
internal static class DevelopmentData
{
    private static readonly string[] TestHosts =
    [
        "Microsoft.AspNetCore.TestHost.TestServer, Microsoft.AspNetCore.TestHost",
        "Orleans.TestingHost.TestCluster, Orleans.TestingHost",
    ];

    /// <summary>Test hosts run in Development too, and register their services only after the silo is set up.</summary>
    private static bool IsTestProject => Array.Exists(TestHosts, static name => Type.GetType(name) is not null);

    /// <returns>Null outside Development, in a test project, and for a user without a home.</returns>
    public static string? Find(IServiceCollection services)
    {
        ServiceDescriptor? registered = services.LastOrDefault(static service => service.ServiceType == typeof(IHostEnvironment));
        if (registered?.ImplementationInstance is not IHostEnvironment environment || !environment.IsDevelopment() || IsTestProject)
        {
            return null;
        }

        string user = Environment.GetFolderPath(
            Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        string name = NameOf(environment.ApplicationName, FindProject(AppContext.BaseDirectory) ?? AppContext.BaseDirectory);
        return Path.IsPathRooted(user) ? Path.Combine(user, nameof(RaftOrleans), name) : null;
    }

    /// <summary>Two projects may have one name. The working directory and a project's folder of builds vary, so neither counts.</summary>
    /// <param name="home">The folder of its project, or else of its program.</param>
    public static string NameOf(string application, string home) => $"{Uri.EscapeDataString(application)}-{NameHash.Of(home):x16}";

    /// <returns>The nearest folder above a program that has a project file; null if there is none.</returns>
    public static string? FindProject(string program)
    {
        DirectoryInfo? folder = new(Path.TrimEndingDirectorySeparator(program));
        while (folder is not null && !folder.EnumerateFiles("*.??proj", new EnumerationOptions { IgnoreInaccessible = true }).Any())
        {
            folder = folder.Parent;
        }

        return folder?.FullName;
    }

    /// <summary>Instances of one application differ in their ports, which the application's code may set.</summary>
    public static string OfSilo(SiloPlan plan, IServiceProvider services)
    {
        // The address of a founding silo may follow from its files, so its endpoints are not known yet.
        int port = plan.Options.Members.Count > 0
            ? plan.Settings!.Port
            : services.GetRequiredService<IOptions<EndpointOptions>>().Value.SiloPort;
        return Path.Combine(plan.Data!, FormattableString.Invariant($"silo-{port}"));
    }
}
