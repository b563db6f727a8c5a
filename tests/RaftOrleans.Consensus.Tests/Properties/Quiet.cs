using FsCheck;
using Microsoft.FSharp.Core;

namespace RaftOrleans.Consensus.Tests;

internal static class Quiet
{
    /// <summary>Otherwise FsCheck would print a line for each property that holds, and draw other values in each run.</summary>
    public static Config Config { get; } = Config.QuickThrowOnFailure.WithQuietOnSuccess(true)
        .WithReplay(FSharpOption<Replay>.Some(new Replay(new Rnd(20140618 + (ulong)LongTests.Seed, 7), FSharpOption<int>.None)));
}
