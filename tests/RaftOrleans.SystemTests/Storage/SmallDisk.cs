using System.Globalization;

namespace RaftOrleans.SystemTests.Storage;

/// <summary>A file system in memory with little room. Only the superuser of a Linux machine may mount one.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private SmallDisk(string path) => Path = path;

    public string Path { get; }

    private string Ballast => System.IO.Path.Combine(Path, "ballast");

    /// <summary>Mounts it.</summary>
    public static async Task<SmallDisk> MountAsync(int megabytes)
    {
        string path = Directory.CreateTempSubdirectory("silo-disk-").FullName;
        string size = string.Create(CultureInfo.InvariantCulture, $"size={megabytes}m");
        (int exitCode, string error) = await TestProcess.RunAsync(["mount", "-t", "tmpfs", "-o", size, "tmpfs", path]);
        if (exitCode != 0)
        {
            Directory.Delete(path);
            throw new IOException($"no file system could be mounted: {error}");
        }

        return new SmallDisk(path);
    }

    /// <summary>Takes all the room that is left.</summary>
    public void Fill()
    {
        using FileStream ballast = File.Create(Ballast);
        byte[] bytes = new byte[64 << 10];
        try
        {
            while (true)
            {
                ballast.Write(bytes);
                ballast.Flush();
            }
        }
        catch (IOException)
        {
            // That was the last of it.
        }
    }

    /// <summary>Gives it back.</summary>
    public void MakeRoom() => File.Delete(Ballast);

    public async ValueTask DisposeAsync()
    {
        await TestProcess.SucceedAsync(["umount", "--lazy", Path]);
        Directory.Delete(Path, recursive: true);
    }
}
