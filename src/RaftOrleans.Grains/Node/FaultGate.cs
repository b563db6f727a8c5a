using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>Decides whether this silo accepts the faults of the laboratory. One wrong console command must not stop an application.</summary>
/// <remarks>The grains ask it, not the lab, so that the decision also holds for clients and for the console.</remarks>
internal sealed class FaultGate(bool isOpen)
{
    public const string Setting = $"{RaftSiloSettings.Section}:{nameof(RaftSiloOptions.AllowFaults)}";

    /// <summary>Registers the gate of a silo without <c>AddRaftSilo</c>. It is open by default if the application has asked for the lab.</summary>
    public static void AddTo(ISiloBuilder silo)
    {
        bool? allows = bool.TryParse(silo.Configuration[Setting], out bool set) ? set : null;
        silo.Services.TryAddSingleton(services => new FaultGate(
            allows ?? (services.GetService<IHostEnvironment>()?.IsDevelopment() == true
                || services.GetRequiredService<IServiceProviderIsService>().IsService(typeof(OrleansLab)))));
    }

    /// <param name="fault">Completes "this silo refuses to".</param>
    /// <exception cref="LabException">The silo accepts no faults.</exception>
    public void Require(string fault)
    {
        if (!isOpen)
        {
            throw new LabException(
                LabFailure.Unsupported,
                $"this silo refuses to {fault}, because that is a fault of the laboratory; to allow faults, start all silos with {Setting}=true");
        }
    }
}
