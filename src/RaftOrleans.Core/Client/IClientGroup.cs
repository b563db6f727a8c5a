namespace RaftOrleans.Core;

/// <summary>What a caller knows about a node.</summary>
internal enum NodeHint
{
    Leads,
    Silent,
    Running,
}

/// <summary>A group whose calls go through a <see cref="GroupClient"/>, which repeats them itself.</summary>
internal interface IClientGroup : IRaftGroup
{
    GroupClient Client { get; }

    /// <summary>Another client of the group, with its own session, queues and limits.</summary>
    GroupClient NewClient(ClientOptions options);
}
