namespace RaftOrleans.Lab;

/// <summary>The host's rules for groups that users create, through the API or on a page.</summary>
/// <param name="Options">How the nodes of new groups behave.</param>
/// <param name="MaxGroups">Most groups; 1 to 100,000.</param>
internal sealed record GroupRules(RaftOptions Options, int MaxGroups)
{
    /// <summary>The rules of a host without settings.</summary>
    public static GroupRules Default { get; } = new(RaftOptions.Default, 20_000);

    /// <param name="stateMachine">What the group replicates; null for keys and values.</param>
    /// <exception cref="LabException">A value is out of its range.</exception>
    public GroupSpecification Specify(string name, int nodes, string? stateMachine = null)
    {
        GroupSpecification specification = new()
        {
            Name = name,
            Nodes = nodes,
            StateMachine = stateMachine ?? StateMachineRegistry.KeyValue,
            Options = Options,
        };
        return specification.Validate() is [string error, ..] ? throw new LabException(LabFailure.Invalid, error) : specification;
    }

    /// <summary>Says why there can be no further group; null if there can.</summary>
    public async Task<string?> WhyFullAsync(ILab lab, CancellationToken cancellation = default) =>
        (lab is IGroupCensus census ? await census.CountGroupsAsync(cancellation) : (await lab.GetGroupsAsync(cancellation)).Count) >= MaxGroups
            ? $"there are {MaxGroups} groups, which is the maximum (Http:MaxGroups); delete one first"
            : null;
}
