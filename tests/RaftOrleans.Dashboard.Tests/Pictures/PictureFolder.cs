namespace RaftOrleans.Dashboard.Tests;

/// <summary>Where pictures for the documentation go: <c>RAFT_PICTURES</c>, seen from the top of the repository. Without it none is written.</summary>
internal static class PictureFolder
{
    /// <summary>A page with many pictures should still load at once.</summary>
    private const int MaxBytes = 150_000;

    /// <summary>What has fewer is empty.</summary>
    private const int MinBytes = 10_000;

    public static string? Name { get; } = Environment.GetEnvironmentVariable("RAFT_PICTURES") is { Length: > 0 } folder ? folder : null;

    /// <summary>Checks the size of a picture, and writes it.</summary>
    public static async Task KeepAsync(string name, byte[] picture)
    {
        Assert.InRange(picture.Length, MinBytes, MaxBytes);
        await File.WriteAllBytesAsync(Path.Combine(Directory.CreateDirectory(Path.Combine(RepositoryTop.Find(), Name!)).FullName, name), picture);
    }
}
