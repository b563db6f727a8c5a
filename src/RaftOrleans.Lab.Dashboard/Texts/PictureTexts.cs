namespace RaftOrleans.Lab.Dashboard;

/// <summary>Words of the buttons that save pictures.</summary>
internal static class PictureTexts
{
    public const string Save = "Save as SVG";
    public const string SaveAnimation = "Save as animation";
    public const string AnimationHint = "Saves an SVG that replays this period on the ring, and works offline and in slides";
    public const string CopyFrame = "Copy a frame";
    public const string FrameHint =
        "Copies HTML to embed in slides or other pages. It shows this moment if time is stopped, and the live group otherwise.";
    public const string Copied = "Copied";
    public const string CopyThis = "Copy this HTML";
    public const string Animation = "A run of Raft";
}
