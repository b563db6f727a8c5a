namespace RaftOrleans.Benchmarks;

/// <summary>A new directory that is deleted after the measurement.</summary>
internal sealed class ScratchDirectory(string parent) : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateDirectory(Path.Combine(parent, $"raft-peers-{Guid.NewGuid():N}"));

    public string NewPath() => Path.Combine(_directory.FullName, Path.GetRandomFileName());

    public void Dispose() => _directory.Delete(recursive: true);
}
