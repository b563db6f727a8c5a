namespace RaftOrleans.Storage.Tests;

/// <summary>Reads and writes a file that the product has open. On Windows, the methods of <see cref="File"/> would fail.</summary>
internal static class OpenFiles
{
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    public static byte[] Read(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, Shared);
        using MemoryStream bytes = new();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    public static void Write(string path, byte[] bytes)
    {
        using FileStream file = new(path, FileMode.Create, FileAccess.Write, Shared);
        file.Write(bytes);
    }
}
