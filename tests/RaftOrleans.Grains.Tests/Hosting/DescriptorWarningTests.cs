using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains.Tests.Hosting;

public sealed class DescriptorWarningTests
{
    [Theory]
    [InlineData(RaftEngine.RocksDb, 64, "1024", true)]
    [InlineData(RaftEngine.Memory, 4, "200", true)]
    [InlineData(RaftEngine.RocksDb, 4, "1024", false)]
    [InlineData(RaftEngine.Memory, 64, "1024", false)]
    [InlineData(RaftEngine.RocksDb, 64, "unlimited", false)]
    [InlineData(RaftEngine.RocksDb, 64, null, false)]
    public void Only_a_limit_below_the_need_is_named(RaftEngine engine, int groups, string? limit, bool warns)
    {
        using TemporaryDirectory process = new();
        Directory.CreateDirectory(process.At("fd"));
        if (limit is not null)
        {
            File.WriteAllText(process.At("limits"), $"Max processes   7   7   processes\nMax open files   {limit}   {limit}   files\n");
        }

        Lines log = [];
        IOptions<RaftGrainsOptions> options = Options.Create(new RaftGrainsOptions { Engine = engine });

        new DescriptorWarning([new StorageLayout("s", "s-", groups)], options, log) { Process = process.Path }.ValidateConfiguration();

        Assert.Equal(warns ? 1 : 0, log.Count);
        Assert.All(log, line => Assert.Contains($"file descriptors: its limit of open files is {limit},", line, StringComparison.Ordinal));
    }

    private sealed class Lines : List<string>, ILogger<DescriptorWarning>
    {
        IDisposable? ILogger.BeginScope<TState>(TState state) => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
