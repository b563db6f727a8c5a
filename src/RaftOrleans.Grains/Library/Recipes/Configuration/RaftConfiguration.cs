using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Writes configuration into a group that replicates a <see cref="KeyValueStore"/>.</summary>
internal sealed class RaftConfiguration(GroupClient group) : IRaftConfiguration
{
    /// <summary>Not the format of commands: the binder of options reads these values, and knows neither references nor names of types.</summary>
    private static readonly JsonSerializerOptions Format = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters = { new JsonStringEnumConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { UseKeyNames } },
    };

    public async Task SetAsync<TValue>(string key, TValue value, CancellationToken cancellation = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        JsonElement json = JsonSerializer.SerializeToElement<object?>(value, Format);
        await ChangeAsync(key, entries => entries.Set(key, json), cancellation);
    }

    public async Task<bool> RemoveAsync(string key, CancellationToken cancellation = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return await ChangeAsync(key, entries => entries.Remove(key), cancellation);
    }

    /// <returns>Whether there was something to change.</returns>
    private async Task<bool> ChangeAsync(
        string key, Func<ConfigurationEntries, List<(string Key, string? Found, string? Json)>> plan, CancellationToken cancellation)
    {
        while (true)
        {
            var changes = plan(await ConfigurationEntries.ReadAsync(query => group.AskAsync(query, ReadConsistency.Linearizable, cancellation)));
            if (changes.Count == 0)
            {
                return false;
            }

            KeyValueResult result = KeyValueResult.Parse(await group.SendAsync(KeyValueClient.BatchOf(changes), cancellation));
            if (result.Status == KeyValueStatus.Ok)
            {
                return true;
            }

            // After a mismatch, another writer has changed one of the entries first.
            if (result.Status != KeyValueStatus.Mismatch)
            {
                throw new RaftCommandException(result.Reason ?? $"'{key}' was not changed");
            }
        }
    }

    private static void UseKeyNames(JsonTypeInfo type)
    {
        foreach (JsonPropertyInfo property in type.Properties.ToArray())
        {
            if (property.AttributeProvider?.GetCustomAttributes(typeof(ConfigurationKeyNameAttribute), inherit: true) is [ConfigurationKeyNameAttribute key])
            {
                property.Name = key.Name;
            }
            else if (property.AttributeProvider is MemberInfo { Name: var name } && !type.Properties.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
            {
                // The binder does not know [JsonPropertyName]. Code that reads that key itself still finds it.
                JsonPropertyInfo bound = type.CreateJsonPropertyInfo(property.PropertyType, name);
                (bound.Get, bound.CustomConverter) = (property.Get, property.CustomConverter);
                type.Properties.Add(bound);

                // Nothing is read with these options. Without this, both properties would claim the same parameter of the constructor.
                type.CreateObject = static () => throw new NotSupportedException();
            }
        }
    }
}
