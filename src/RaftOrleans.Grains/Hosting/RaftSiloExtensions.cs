using Microsoft.Extensions.Hosting;

namespace RaftOrleans;

/// <summary>Makes an application a silo with Raft groups.</summary>
public static class RaftSiloExtensions
{
    /// <summary>Makes the application a silo, as the section <c>Raft</c> of its configuration says.</summary>
    /// <remarks>
    /// The application gets <see cref="IRaftGroups"/> and the groups that it registers. Options that Orleans reads from the section
    /// <c>Orleans</c> count, too, as do the keys of <c>raft-silo</c>, and <c>builder.UseOrleans(...)</c> may add to the silo, before or after this call.
    /// The silo opens its files and ports when the host starts.
    /// </remarks>
    /// <param name="configure">Changes what the configuration says. It may run more than once, each time on new options.</param>
    /// <exception cref="OrleansConfigurationException">Settings are not allowed; the message names all of them.</exception>
    public static IHostApplicationBuilder AddRaftSilo(this IHostApplicationBuilder builder, Action<RaftSiloOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        SiloStart start = SiloStart.Of(builder.Services, builder.Configuration);
        start.Wish(wishes => wishes with { Silo = true, Configure = wishes.Configure + configure });
        StartCheck.RequireNone(start.Plan.Errors);

        // A test cluster decides whether this host becomes a silo or a client.
        return start.Plan.Wishes.TestCluster ? builder : builder.UseOrleans(static silo => SiloStart.Wish(silo, static wishes => wishes));
    }
}
