namespace RaftOrleans.Lab;

/// <summary>Runs work that asks a variant, and tells code that is missing or wavers from a violation.</summary>
internal static class VariantUse
{
    /// <exception cref="LabException">A part of the variant cannot be loaded.</exception>
    /// <exception cref="InvalidOperationException">The variant has failed outside a run, or no run of it can be repeated.</exception>
    public static T Asking<T>(string? name, Func<T> work)
    {
        if (KnownVariants.Find(name) is not { } variant)
        {
            return work();
        }

        T result;
        try
        {
            result = work();
        }
        catch (InvalidOperationException)
        {
            RequireUsable(variant);
            throw;
        }

        RequireUsable(variant);
        return result;
    }

    /// <summary>Decides the quorums of a variant; null for standard Raft.</summary>
    /// <param name="decided">Gets the result in words.</param>
    /// <inheritdoc cref="Asking" path="/exception"/>
    public static QuorumProof? Decide(string? name, IReadOnlyList<int>? sizes, Action<string> decided)
    {
        if (KnownVariants.Find(name) is not { } variant)
        {
            return null;
        }

        QuorumProof proof = Asking(name, () => QuorumProof.Of(variant, sizes));
        decided(VerdictWords.Of(variant, proof));
        return proof;
    }

    public static LabException LoadFailure(string path, string reason) =>
        new(LabFailure.Invalid, $"the variants of {path} cannot be loaded, because {reason}");

    /// <inheritdoc cref="Asking" path="/exception"/>
    public static void RequireUsable(CheckedVariant variant)
    {
        if (variant.LoadFailure is { } missing)
        {
            throw LoadFailure(variant.File ?? variant.Class, missing);
        }

        if (variant.Wavering is { } failure)
        {
            throw failure;
        }
    }
}
