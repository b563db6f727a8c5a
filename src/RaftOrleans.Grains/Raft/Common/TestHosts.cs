using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Recognizes Orleans' TestingHost and the test server of ASP.NET Core.</summary>
internal static class TestHosts
{
    public static bool IsIn(IServiceCollection registered) => registered.Any(static service =>
        service.ServiceType.Namespace == "Orleans.Runtime.TestHooks"
        || (!service.IsKeyedService && (service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType)?.Namespace
            is "Microsoft.AspNetCore.TestHost" or "Microsoft.AspNetCore.Mvc.Testing"));
}
