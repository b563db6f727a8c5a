using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;

namespace RaftOrleans.RolloutSilo;

/// <summary>Prints a line for each account that Orleans migrates to this silo.</summary>
internal sealed class MigrationPrinter : IConfigureGrainContextProvider, IConfigureGrainContext
{
    private static readonly string[] Accounts = ["plain", "logged", "folded", "transactional"];

    public bool TryGetConfigurator(GrainType grainType, GrainProperties properties,
        [NotNullWhen(true)] out IConfigureGrainContext? configurator)
    {
        configurator = Accounts.Contains(grainType.ToString(), StringComparer.Ordinal) ? this : null;
        return configurator is not null;
    }

    public void Configure(IGrainContext context) =>
        context.ObservableLifecycle.AddMigrationParticipant(new Participant(context.GrainId.Type));

    private sealed class Participant(GrainType type) : IGrainMigrationParticipant
    {
        public void OnDehydrate(IDehydrationContext dehydrationContext) => dehydrationContext.TryAddValue("build", Ledger.Build);

        public void OnRehydrate(IRehydrationContext rehydrationContext)
        {
            if (rehydrationContext.TryGetValue("build", out string? earlier))
            {
                Console.WriteLine($"migrated {type} from {earlier} to {Ledger.Build}");
            }
        }
    }
}
