using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Creates an application's bound options once more when the shared values arrive.</summary>
/// <remarks>A grain may read them before that, and all later readers would get its local values.</remarks>
internal sealed class SharedOptions<T>(IOptionsFactory<T> factory, IEnumerable<IOptionsChangeTokenSource<T>> sources, GuardedOptions guard)
    : IOptions<T>
    where T : class
{
    /// <summary>A running silo keeps its own options, some of which are drawn at random.</summary>
    private readonly bool _follows =
        sources.Any() && !OrleansCode.Declares(typeof(T)) && typeof(T).Assembly != typeof(GuardedOptions).Assembly;

    private readonly Lock _lock = new();
    private T? _early;
    private volatile T? _final;

    public T Value => _final ?? Create();

    private T Create()
    {
        lock (_lock)
        {
            return _follows && !guard.HasValues
                ? _early ??= factory.Create(Options.DefaultName)
                : _final ??= factory.Create(Options.DefaultName);
        }
    }
}
