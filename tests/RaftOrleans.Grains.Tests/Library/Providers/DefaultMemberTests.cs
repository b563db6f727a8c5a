using System.Reflection;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>Orleans extends its interfaces by default members, so the compiler does not report what a provider lacks.</summary>
public sealed class DefaultMemberTests
{
    /// <summary>Class, method and number of parameters.</summary>
    private static readonly string[] LeftOut =
    [
        // The group of the reminders starts and stops with its silo.
        "GroupReminders.Init/0", "GroupReminders.StartAsync/1", "GroupReminders.StopAsync/1",

        // Only nodes call this storage, and they pass no token.
        "DamagedReads.ReadStateAsync/4", "DamagedReads.WriteStateAsync/4", "DamagedReads.ClearStateAsync/4",

        // It answers at once.
        "LivingGateways.InitializeGatewayListProviderAsync/1", "LivingGateways.GetGatewaysAsync/1",

        // Observers take only the events that they need.
        "ApplicationGrains.OnActive/1", "ApplicationGrains.OnIdle/1", "ApplicationGrains.OnEvicted/1", "ApplicationGrains.OnDeactivating/1",
        "Deactivations.OnAdded/1", "Deactivations.OnActive/1", "Deactivations.OnIdle/1", "Deactivations.OnEvicted/1",
        "Deactivations.OnDeactivated/1",

        // The defaults call the typed methods.
        "BlockCodec`1.WriteField/4", "BlockCodec`1.ReadValue/2",
    ];

    [Fact]
    public void A_default_member_of_Orleans_is_implemented_or_left_out_for_a_reason()
    {
        string[] inherited =
        [
            .. from assembly in (Assembly[])[typeof(DocumentGrainStorage).Assembly, typeof(RaftTestSilos).Assembly]
               from type in assembly.GetTypes()
               where !type.IsInterface && type.Namespace?.StartsWith("RaftOrleans", StringComparison.Ordinal) == true
               from contract in type.GetInterfaces().Except(type.BaseType!.GetInterfaces())
               where contract.Assembly.FullName!.StartsWith("Orleans", StringComparison.Ordinal)
               from method in type.GetInterfaceMap(contract).TargetMethods
               where method.DeclaringType!.IsInterface
               select $"{type.Name}.{method.Name.Split('.')[^1]}/{method.GetParameters().Length}",
        ];

        Assert.True(
            inherited.ToHashSet(StringComparer.Ordinal).SetEquals(LeftOut),
            $"not implemented: {string.Join(' ', inherited.Except(LeftOut))}; outdated: {string.Join(' ', LeftOut.Except(inherited))}");
    }
}
