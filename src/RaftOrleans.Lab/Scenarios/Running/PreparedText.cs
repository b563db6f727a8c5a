namespace RaftOrleans.Lab;

/// <summary>Decides which of the author's sentences a run may show. They were written for one run, and are false in others.</summary>
/// <param name="isChanged">Whether the run has other settings or nodes than its file.</param>
internal sealed class PreparedText(bool isChanged)
{
    private bool _hasBroken;

    /// <summary>Whether the run has been the one that the author describes, so far.</summary>
    public bool IsAsWritten => !isChanged && !_hasBroken;

    /// <summary>A question takes for granted what came before it.</summary>
    public string? QuestionOf(ScenarioStep step) => IsAsWritten ? step.Question : null;

    /// <summary>The text to show for a step that is done. Call it once for each step, in order.</summary>
    /// <param name="verdict">Null if the step expects nothing.</param>
    /// <param name="contrary">What was found instead of a fact under <c>if</c>, or null.</param>
    public string? SayOf(ScenarioStep step, ScenarioVerdict? verdict, string? contrary, bool isSkipped)
    {
        _hasBroken |= verdict == ScenarioVerdict.Broken || isSkipped;
        bool standsOnItsFact = !isChanged && verdict == ScenarioVerdict.Held && step.Question is null;
        if (step.Say is null || !(IsAsWritten || standsOnItsFact))
        {
            return null;
        }

        return contrary is null ? step.Say : Prose.Sentence(contrary);
    }
}
