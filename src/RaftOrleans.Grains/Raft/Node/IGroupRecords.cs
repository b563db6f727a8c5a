namespace RaftOrleans.Grains;

/// <summary>What the controls have decided about their groups. The questions are those of <see cref="IControlGrain"/>.</summary>
internal interface IGroupRecords
{
    /// <summary>Whether nodes have homes with files. They then need neither their control nor a shared grain directory.</summary>
    bool AreAtHome { get; }

    Task<NodeConfiguration?> GetConfigurationAsync(string group, NodeId node);

    Task<string?> GetPlaceAsync(string group, NodeId node);

    Task<(GroupSpecification? Group, NodePlaces Places)> DescribeAsync(string group);
}
