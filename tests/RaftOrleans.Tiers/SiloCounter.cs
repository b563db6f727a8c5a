using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Tests;

/// <summary>Counts each silo that starts in this process for the test that has built its host, whichever helper it used.</summary>
/// <remarks>
/// Every builder of a host announces its result to diagnostic listeners. <c>WebApplicationFactory</c> uses the same event.
/// </remarks>
internal sealed class SiloCounter : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public static IDisposable Subscribe() => DiagnosticListener.AllListeners.Subscribe(new SiloCounter());

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            // The subscription ends with the listener, which serves one host.
            _ = value.Subscribe(this);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilt", Value: { } host } && Starts.Current is { } owner)
        {
            CountAtStart(host, owner);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>It takes an object, so that a project without hosts never loads their assembly.</summary>
    private static void CountAtStart(object host, Starts owner)
    {
        IServiceProvider services = ((IHost)host).Services;
        if (Type.GetType("Orleans.Runtime.Silo, Orleans.Runtime") is { } silo
            && services.GetRequiredService<IServiceProviderIsService>().IsService(silo))
        {
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(owner.CountSilo);
        }
    }
}
