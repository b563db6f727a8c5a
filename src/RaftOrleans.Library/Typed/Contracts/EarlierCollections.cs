namespace RaftOrleans.Library;

/// <summary>An interface within the type of a command's member, by their names in the contract of a build.</summary>
internal readonly record struct InterfacePlace(string Member, string Interface);

/// <summary>The collections in commands that the contract of a group declares by their class, and a build by an interface.</summary>
/// <remarks>
/// JSON does not name a declared class. So a node creates the class of the contract that was recorded at that point of the log. Its
/// handler then gets the same object as that of the earlier build, in a replay and during a rollout.
/// </remarks>
internal sealed class EarlierCollections
{
    private readonly Dictionary<InterfacePlace, Type> _classes = [];

    public EarlierCollections(StoredContract? recorded, StoredContract build)
    {
        if (recorded is not null && recorded.Fingerprint != build.Fingerprint)
        {
            _classes = ContractComparison.ClassesBehindInterfaces(recorded, build);
            IsRolledBack = ContractComparison.ClassesBehindInterfaces(build, recorded).Count > 0;
        }
    }

    public bool IsEmpty => _classes.Count == 0;

    /// <summary>Whether the build declares a class where the group has an interface, so that a command may not fit it.</summary>
    public bool IsRolledBack { get; }

    /// <summary>The class that stood in the place of an interface; null if the interface stood there.</summary>
    public Type? Find(Member member, Type declared, ContractBuilder build) => build.PlaceOf(member, declared) is { } place
        ? _classes.GetValueOrDefault(place)?.MakeGenericType(declared.GenericTypeArguments)
        : null;
}
