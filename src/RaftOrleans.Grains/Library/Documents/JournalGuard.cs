namespace RaftOrleans.Grains;

/// <summary>Fails the calls of an activation that has lost its journal. Orleans passes no failure of a storage to such a grain.</summary>
internal sealed class JournalGuard : IIncomingGrainCallFilter
{
    // The library does not depend on the package of this public interface, which every JournaledGrain has.
    public const string Interface = "Orleans.EventSourcing.ILogConsistencyProtocolParticipant";

    private static readonly Type? Journaled = Type.GetType($"{Interface}, Orleans.EventSourcing");

    /// <summary>An application without that package gets no filter.</summary>
    public static bool IsNeeded => Journaled is not null;

    public Task Invoke(IIncomingGrainCallContext context) => Journaled!.IsInstanceOfType(context.TargetContext.GrainInstance)
        ? HeldJournal.Of(context.TargetContext).GuardAsync(context.Invoke())
        : context.Invoke();
}
