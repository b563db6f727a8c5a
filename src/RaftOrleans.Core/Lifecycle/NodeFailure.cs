using RaftOrleans.Storage;

namespace RaftOrleans.Core;

/// <summary>What the host of a node knows about a failure beyond its exception.</summary>
internal enum FailureSource
{
    /// <summary>The node or its state machine, which would fail again.</summary>
    Code,

    /// <summary>The disk or the runtime, which may recover.</summary>
    Surroundings,

    /// <summary>A user has injected it, and will end it.</summary>
    Laboratory,

    /// <summary>Another activation has opened the disk.</summary>
    Successor,
}

internal enum NodeVerdict
{
    /// <summary>Open the disk again.</summary>
    Retry,

    /// <summary>Change nothing, and wait for the operator.</summary>
    Stop,

    /// <summary>Log and vote may be intact: get the state from another member, or wait for the files to be put back.</summary>
    Refill,

    /// <summary>Its promises are gone: wait for a new member to take its place.</summary>
    Replace,

    /// <summary>Its copy differs: keep the evidence, and ask to be replaced.</summary>
    HandOver,

    /// <summary>End the activation.</summary>
    Leave,
}

/// <summary>A node keeps its disk closed, because its silo lacks the state machine. A running silo may still register it.</summary>
internal sealed class MissingMachineException(string machine) : Exception($"its silo lacks the state machine '{machine}'");

/// <summary>Why a node has ended by itself, and what follows.</summary>
/// <param name="Stop">What its control is told.</param>
internal sealed record NodeFailure(Exception Error, NodeVerdict Verdict, NodeStop Stop = NodeStop.None)
{
    public string Reason => Error is StorageDamagedException ? $"its disk is damaged: {Error.Message}" : Error.Message;

    public static NodeFailure Of(Exception error, FailureSource source) => (error, source) switch
    {
        (StorageTakenException, _) or (_, FailureSource.Successor) => new(error, NodeVerdict.Leave),
        (CopyDiffersException { IsToBeReplaced: true }, _) => new(error, NodeVerdict.HandOver, NodeStop.CopyDiffers),
        (CopyDiffersException, _) => new(error, NodeVerdict.Stop, NodeStop.GroupDiffers),
        (NewerVersionException, _) => new(error, NodeVerdict.Stop, NodeStop.NewerVersion),
        (_, FailureSource.Laboratory) => new(error, NodeVerdict.Stop),

        // Such a disk is sound, and a repair would delete it.
        (StorageDamagedException and ({ IsForeign: true } or { IsNewerFormat: true }), _) => new(error, NodeVerdict.Stop),
        (StorageDamagedException { IsMissing: true }, _) => new(error, NodeVerdict.Replace, NodeStop.DiskLost),
        (StorageDamagedException, _) => new(error, NodeVerdict.Refill, NodeStop.DiskLost),
        (_, FailureSource.Surroundings) => new(error, NodeVerdict.Retry),
        _ => new(error, NodeVerdict.Stop),
    };
}
