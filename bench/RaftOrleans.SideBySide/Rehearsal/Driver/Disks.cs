namespace RaftOrleans.Rehearsal;

/// <summary>What can happen to the data directory of a silo that is down.</summary>
internal static class Disks
{
    public static void Wipe(string directory) => Directory.Delete(directory, recursive: true);

    /// <summary>Flips one bit in the middle of each file's data. The log pads its files with zeros, which do not count.</summary>
    public static void FlipBits(string directory)
    {
        foreach (string file in FilesIn(directory))
        {
            byte[] bytes = File.ReadAllBytes(file);
            if (bytes.AsSpan().LastIndexOfAnyExcept((byte)0) is >= 0 and int last)
            {
                bytes[last / 2] ^= 0x10;
                File.WriteAllBytes(file, bytes);
            }
        }
    }

    /// <summary>Makes the target a copy of the source.</summary>
    public static void Copy(string source, string target)
    {
        if (Directory.Exists(target))
        {
            Wipe(target);
        }

        foreach (string file in FilesIn(source))
        {
            string copy = Path.Combine(target, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private static string[] FilesIn(string directory) => Directory.GetFiles(directory, "*", SearchOption.AllDirectories);
}
