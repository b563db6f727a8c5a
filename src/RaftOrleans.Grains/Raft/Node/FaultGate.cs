namespace RaftOrleans.Grains;

/// <summary>Decides whether this silo accepts the faults of the laboratory. One wrong console command must not stop an application.</summary>
/// <remarks>The grains ask it, not the lab, so that the decision also holds for clients and for the console.</remarks>
internal sealed class FaultGate(bool isOpen)
{
    public const string Setting = $"{SettingNames.Section}:{nameof(RaftSiloOptions.AllowFaults)}";

    /// <exception cref="LabException">The silo accepts no faults, and this one does not declare itself harmless.</exception>
    public void Require(Fault fault)
    {
        if (!fault.IsHarmless)
        {
            Require(fault.Deed);
        }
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
