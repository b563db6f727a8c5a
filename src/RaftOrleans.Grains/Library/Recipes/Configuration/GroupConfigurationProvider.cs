using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The values of a group as a source of <see cref="IConfiguration"/>. It is empty until the first ones have come.</summary>
internal sealed class GroupConfigurationProvider : ConfigurationProvider, IConfigurationSource
{
    /// <summary>The values that this thread sees in place of the current ones.</summary>
    [ThreadStatic]
    private static (GroupConfigurationProvider Provider, ConfigurationValues Values)? _pinned;

    private volatile ConfigurationValues _values = new([]);

    /// <summary>The values that this thread sees.</summary>
    public ConfigurationValues Values => _pinned is { } pinned && pinned.Provider == this ? pinned.Values : _values;

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public override bool TryGet(string key, out string? value) => Values.TryGet(key, out value);

    public override void Set(string key, string? value) => _values = new ConfigurationValues(new(_values.All, StringComparer.OrdinalIgnoreCase) { [key] = value });

    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath) => Values.GetChildKeys(earlierKeys, parentPath);

    /// <summary>Replaces all values.</summary>
    /// <returns>Whether there is a difference, so that <see cref="Announce"/> is due.</returns>
    public bool Use(Dictionary<string, string?> values)
    {
        IDictionary<string, string?> before = _values.All;
        if (values.Count == before.Count && values.All(one => before.TryGetValue(one.Key, out string? old) && old == one.Value))
        {
            return false;
        }

        _values = new ConfigurationValues(values);
        return true;
    }

    /// <summary>Runs all callbacks of the application that watch the configuration.</summary>
    /// <exception cref="AggregateException">Some of them have failed.</exception>
    public void Announce() => OnReload();

    /// <summary>Runs code that sees the given values, whatever arrives meanwhile.</summary>
    public T With<T>(ConfigurationValues values, Func<T> read)
    {
        var before = _pinned;
        _pinned = (this, values);
        try
        {
            return read();
        }
        finally
        {
            _pinned = before;
        }
    }
}

/// <summary>The values of one moment. They never change.</summary>
internal sealed class ConfigurationValues : ConfigurationProvider
{
    public ConfigurationValues(Dictionary<string, string?> values) => Data = values;

    public IDictionary<string, string?> All => Data;
}
