namespace RaftOrleans.Dashboard.Tests;

/// <summary>Takes a picture for the manual. It is a tool, and runs only where <c>RAFT_PICTURES</c> names a folder.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PictureMakerAttribute : FactAttribute
{
    public PictureMakerAttribute() => Skip = Chromium.Missing
        ?? (PictureFolder.Name is null ? "takes a picture for the manual; RAFT_PICTURES=docs/pictures runs it" : null);
}
