using System.Runtime.InteropServices;

namespace RaftOrleans.Grains.Tests.Storage;

public sealed class WholeFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private delegate int Duplicate(int from, int to);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_failed_backup_leaves_the_earlier_file_and_nothing_else()
    {
        string path = _directory.At("a.backup");
        await File.WriteAllTextAsync(path + WholeFile.PartialEnding, "a leftover that all users can read");
        await WholeFile.WriteAsync(path, static async file => await WriteAsync(file, 1));

        await Assert.ThrowsAsync<TimeoutException>(() =>
            WholeFile.WriteAsync<bool>(path, static async file => await WriteAsync(file, 2) ? throw new TimeoutException() : false));

        Assert.Equal([1], await File.ReadAllBytesAsync(Assert.Single(Directory.GetFiles(_directory.Path))));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));

        static async Task<bool> WriteAsync(Stream file, byte value)
        {
            await file.WriteAsync(new[] { value });
            return true;
        }
    }

    /// <summary>The handle of the file becomes one of a pipe, which cannot be synchronised.</summary>
    [UnixFact("dup2")]
    public async Task A_failed_sync_leaves_the_earlier_file()
    {
        string path = _directory.At("a.backup");
        await File.WriteAllTextAsync(path, "earlier");
        Duplicate duplicate = Marshal.GetDelegateForFunctionPointer<Duplicate>(NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "dup2"));
        await using System.IO.Pipes.AnonymousPipeServerStream pipe = new();

        IOException failure = await Assert.ThrowsAsync<IOException>(() => WholeFile.WriteAsync(
            path, file => Task.FromResult(duplicate((int)pipe.SafePipeHandle.DangerousGetHandle(), (int)file.SafeFileHandle.DangerousGetHandle()))));

        Assert.Contains("cannot be synchronised", failure.Message, StringComparison.Ordinal);
        Assert.Equal("earlier", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_directory.Path))));
    }

    [UnixFact("links that everyone may create")]
    public async Task A_link_with_the_temporary_name_is_not_followed()
    {
        (string path, string other) = (_directory.At("a.backup"), _directory.At("other"));
        await File.WriteAllTextAsync(other, "kept");
        File.CreateSymbolicLink(path + WholeFile.PartialEnding, other);

        await WholeFile.WriteAsync(path, static _ => Task.FromResult(true));

        Assert.Equal(("kept", null), (await File.ReadAllTextAsync(other), new FileInfo(path).LinkTarget));
    }

    [Fact]
    public async Task A_second_writer_of_a_file_fails_and_does_not_disturb_the_first()
    {
        string path = _directory.At("a.backup");

        await WholeFile.WriteAsync(path, async file =>
        {
            await file.WriteAsync(new byte[] { 1 });
            await file.FlushAsync();
            return await Assert.ThrowsAsync<IOException>(() => WholeFile.WriteAsync(path, static _ => Task.FromResult(true)));
        });

        Assert.Equal([1], await File.ReadAllBytesAsync(Assert.Single(Directory.GetFiles(_directory.Path))));
    }
}
