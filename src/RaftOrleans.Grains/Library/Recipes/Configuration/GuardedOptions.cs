using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Keeps shared values that do not bind or validate from the application's options, which keep their last good values.</summary>
/// <remarks>Otherwise each reader of the options would throw, on all silos and after each restart, and a background service would stop its host.</remarks>
internal sealed class GuardedOptions(GroupConfigurationProvider provider)
{
    private static readonly ConfigurationValues None = new([]);

    private readonly ConcurrentDictionary<(Type Type, string Name), ConfigurationValues> _lastGood = new();
    private readonly ConcurrentDictionary<(Type Type, string Name), (string Reason, Action Retry)> _rejected = new();

    /// <summary>Reports options that reject the current values for a new reason. The logger depends on options, so this class cannot have one.</summary>
    public Action<string, Exception>? Rejected { get; set; }

    /// <summary>Whether the first shared values have arrived, or the cluster is known to have none.</summary>
    public bool HasValues { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>One line for each kind of options that rejects the current values.</summary>
    public IEnumerable<string> Problems => _rejected.Values.Select(static rejected => rejected.Reason).Order(StringComparer.Ordinal);

    /// <summary>Replaces the standard factory of options. A factory of the application stays.</summary>
    public void AddTo(IServiceCollection services)
    {
        services.AddOptions().AddSingleton(this);
        if (services.Last(static service => service.ServiceType == typeof(IOptionsFactory<>) && !service.IsKeyedService).ImplementationType == typeof(OptionsFactory<>))
        {
            services.AddTransient(typeof(IOptionsFactory<>), typeof(GuardedOptionsFactory<>));
            services.AddSingleton(typeof(IOptions<>), typeof(SharedOptions<>));
        }
    }

    /// <summary>Options that were created before the first shared values must not fall back to having none.</summary>
    public void ForgetEarlierValues() => _lastGood.Clear();

    /// <summary>Creates options from the current values, else from the last good ones, else from those that they accept.</summary>
    public T Create<T>(string name, Func<T> create)
    {
        (Type, string) key = (typeof(T), name);
        ConfigurationValues values = provider.Values;
        try
        {
            T options = provider.With(values, create);
            _lastGood[key] = values;
            _rejected.TryRemove(key, out _);
            return options;
        }
        catch (Exception failure)
        {
            ConfigurationValues good = _lastGood.GetOrAdd(key, _ => FindAccepted(values, create));
            if (good == values || !TryCreate(good, create, out T options))
            {
                // Other shared values do not help, so the application gets the error as it would without them.
                throw;
            }

            string reason = $"the options {typeof(T).Name}{(name.Length == 0 ? "" : $" '{name}'")} reject a value: {failure.Message}";
            bool isNew = _rejected.GetValueOrDefault(key).Reason != reason;
            _rejected[key] = (reason, () => Create(name, create));
            if (isNew)
            {
                Rejected?.Invoke(reason, failure);
            }

            return options;
        }
    }

    /// <summary>Tries the rejecting options with the current values. Options that no monitor watches are not created again otherwise.</summary>
    public void Retry()
    {
        foreach (((Type, string) key, (_, Action retry)) in _rejected)
        {
            try
            {
                retry();
            }
            catch (Exception)
            {
                // The services that configured them are gone; the next reader finds out.
                _rejected.TryRemove(key, out _);
            }
        }
    }

    /// <summary>One mistyped value must not turn on a switch that another has turned off.</summary>
    private ConfigurationValues FindAccepted<T>(ConfigurationValues values, Func<T> create)
    {
        KeyValuePair<string, string?>[] accepted = [];
        if (TryCreate(None, create, out _))
        {
            // A value may be valid only together with a later one.
            Admit([.. values.All]);
            Admit([.. values.All.Except(accepted)]);
        }

        return Of(accepted);

        void Admit(KeyValuePair<string, string?>[] more)
        {
            if (TryCreate(Of([.. accepted, .. more]), create, out _))
            {
                accepted = [.. accepted, .. more];
            }
            else if (more.Length > 1)
            {
                Admit(more[..(more.Length / 2)]);
                Admit(more[(more.Length / 2)..]);
            }
        }

        static ConfigurationValues Of(KeyValuePair<string, string?>[] some) => new(new(some, StringComparer.OrdinalIgnoreCase));
    }

    private bool TryCreate<T>(ConfigurationValues values, Func<T> create, out T options)
    {
        try
        {
            options = provider.With(values, create);
            return true;
        }
        catch (Exception)
        {
            options = default!;
            return false;
        }
    }
}

internal sealed class GuardedOptionsFactory<T>(
    IEnumerable<IConfigureOptions<T>> setups, IEnumerable<IPostConfigureOptions<T>> postSetups, IEnumerable<IValidateOptions<T>> validations, GuardedOptions guard)
    : IOptionsFactory<T>
    where T : class
{
    private readonly OptionsFactory<T> _factory = new(setups, postSetups, validations);

    public T Create(string name) => guard.Create(name, () => _factory.Create(name));
}
