using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;

namespace RaftOrleans.Grains;

/// <summary>
/// Rejects what a grain carries from a build whose state classes differ, so that its new activation reads what is stored.
/// </summary>
/// <remarks>
/// Orleans carries a state as an object. That lacks each member which one of the two builds lacks, and no read would tell.
/// After a failed rehydration, Orleans activates the grain as usual. A deactivation would use up the forwards of waiting calls.
/// </remarks>
internal sealed class MigratedStates(DefaultFormat format) : IConfigureGrainContextProvider, IConfigureGrainContext
{
    private const string Key = "raft.classes";

    public bool TryGetConfigurator(
        GrainType grainType, GrainProperties properties, [NotNullWhen(true)] out IConfigureGrainContext? configurator)
    {
        configurator = OwnGrains.AreNeededByGroups(grainType) ? null : this;
        return configurator is not null;
    }

    public void Configure(IGrainContext context)
    {
        // The context of a stateless worker has no lifecycle.
        if (context is IActivationWorkingSetMember)
        {
            context.ObservableLifecycle.AddMigrationParticipant(new Participant(format, context));
        }
    }

    private sealed class Participant(DefaultFormat format, IGrainContext grain) : IGrainMigrationParticipant
    {
        public void OnDehydrate(IDehydrationContext dehydrationContext)
        {
            if (format.Used.Of(grain.GrainId.Type) is { Count: > 0 } classes)
            {
                dehydrationContext.TryAddValue(
                    Key, classes.ToDictionary(static form => FormCatalog.NameOf(form.Type), static form => form.Hash));
            }
        }

        public void OnRehydrate(IRehydrationContext rehydrationContext)
        {
            rehydrationContext.TryGetValue(Key, out Dictionary<string, ulong>? classes);
            foreach ((string name, ulong hash) in classes ?? [])
            {
                if (Type.GetType(name) is not { } type || format.Catalog.Of(type) is not ClassForm form || form.Hash != hash)
                {
                    throw new InvalidOperationException(
                        $"{grain.GrainId} reads its stored state, because the silo that it comes from has another version of {name}");
                }

                // The grain may migrate again before any state of its type is read here.
                format.Used.Add(grain.GrainId.Type, form);
            }
        }
    }
}
