using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans;

/// <summary>Changes the configuration of all silos. <see cref="RaftRecipes.AddRaftConfiguration"/> registers it.</summary>
/// <remarks>Keys ignore case, as in <see cref="IConfiguration"/>. Each call takes effect as a whole, and the last one wins.</remarks>
public interface IRaftConfiguration
{
    /// <summary>Gives a key a value. All silos have it in their <see cref="IConfiguration"/> within a moment.</summary>
    /// <remarks>
    /// The value replaces the earlier value of this key with all its properties. Keys below it that were set separately stay, unless the value has
    /// them, too. An array replaces all elements.
    /// </remarks>
    /// <param name="key">The key, as <c>Limits:Seats</c>; at most 1,024 bytes.</param>
    /// <param name="value">Text, a number, null, or an object or array whose properties or elements become keys below this one.</param>
    /// <param name="cancellation">Ends the wait; the value may still be set.</param>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    /// <exception cref="JsonException">The value cannot be serialized.</exception>
    /// <exception cref="TimeoutException">The group did not answer in time; the value may still be set.</exception>
    /// <exception cref="RaftException">The group has rejected the change, too many calls wait, or the outcome is unknown.</exception>
    Task SetAsync<TValue>(string key, TValue value, CancellationToken cancellation = default);

    /// <summary>Removes a key and all keys below it, so that the other sources count again, such as <c>appsettings.json</c>.</summary>
    /// <returns>Whether there was a value of this key or below it.</returns>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    /// <exception cref="TimeoutException">The group did not answer in time; the key may still be removed.</exception>
    /// <exception cref="RaftException">The group has rejected the change, too many calls wait, or the outcome is unknown.</exception>
    Task<bool> RemoveAsync(string key, CancellationToken cancellation = default);
}
