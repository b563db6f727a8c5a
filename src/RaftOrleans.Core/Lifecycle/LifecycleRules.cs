namespace RaftOrleans.Core;

/// <summary>The rules that keep a node from running as the wrong member or on the wrong disk. A planted bug replaces one.</summary>
internal class LifecycleRules
{
    public static readonly LifecycleRules Correct = new();

    public virtual NodeFailure Judge(Exception error, FailureSource source) => NodeFailure.Of(error, source);

    /// <summary>A node that had a disk and starts on an empty one could vote twice.</summary>
    public virtual bool IsMissing(bool hadDisk, bool hasDisk) => hadDisk && !hasDisk;

    /// <summary>An answer of the control that arrives after a renewal may have been sent before it.</summary>
    public virtual bool ChecksMemberAfter(bool wasAsking) => true;
}
