namespace RaftOrleans.Grains;

/// <summary>Adds the state machines that the application has registered to the silo's registry, before any node starts.</summary>
internal sealed class StateMachineCollector(StateMachineRegistry registry, IEnumerable<StateMachineDefinition> machines)
    : ISiloPart
{
    /// <exception cref="OrleansConfigurationException">The registry has another state machine of the same name.</exception>
    public void Join(SiloLifecycle lifecycle)
    {
        foreach (StateMachineDefinition machine in machines)
        {
            try
            {
                registry.Register(machine);
            }
            catch (ArgumentException taken)
            {
                throw new OrleansConfigurationException(
                    $"there are two state machines '{machine.Name}': {registry.Find(machine.Name).Summary} {machine.Summary} Give one of them another name",
                    taken);
            }
        }
    }
}
