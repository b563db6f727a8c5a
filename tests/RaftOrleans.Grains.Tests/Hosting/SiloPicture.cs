using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Hosting;

/// <summary>The options and registrations of a host, as lines that can be compared. Each begins with the name of its subject.</summary>
internal sealed record SiloPicture(string[] Options, string[] Services)
{
    /// <summary>All options of Orleans that a silo has.</summary>
    private static readonly Type[] OptionTypes =
    [
        .. new[] { typeof(ClusterOptions), typeof(SiloOptions) }.SelectMany(static type => type.Assembly.GetExportedTypes()).Distinct()
            .Where(static type => type.Name.EndsWith("Options", StringComparison.Ordinal) && type is { IsClass: true, IsAbstract: false, IsGenericType: false })
            .Where(static type => type.GetConstructor([]) is not null),
        typeof(HostOptions), typeof(LoggerFilterOptions),
    ];

    public static SiloPicture Of(ExistingApplication application, string lines, params Type[] moreOptions)
    {
        using IHost host = application.Build(lines);

        // The host closes the files only if it has used them.
        host.Services.GetService<WriteAheadLog>();
        IEnumerable<string> options =
            from type in OptionTypes.Concat(moreOptions)
            let value = ((IOptions<object>)host.Services.GetRequiredService(typeof(IOptions<>).MakeGenericType(type))).Value
            from option in type.GetProperties()
            select $"{option.Name} of {type.Name} = {Show(option.GetValue(value))}";
        IEnumerable<string> services = application.Registered.Select(static one => $"{NameOf(one.ServiceType)} {one.ServiceKey} {MakerOf(one)}");
        return new([.. options], [.. services.Order(StringComparer.Ordinal)]);
    }

    private static string Show(object? value) => value switch
    {
        IList<string> or IList<LoggerFilterRule> => string.Join(", ", (IEnumerable<object>)value),
        string name when name.StartsWith("Silo_", StringComparison.Ordinal) => "a random name",
        _ => $"{value}",
    };

    private static string NameOf(Type type) =>
        type.Name.StartsWith("IEnumerable", StringComparison.Ordinal) ? NameOf(type.GenericTypeArguments[0]) : type.Name.Split('`')[0];

    private static string MakerOf(ServiceDescriptor one) =>
        $"{one.ServiceType} {one.ImplementationType ?? one.ImplementationInstance?.GetType() ?? one.ImplementationFactory?.Method.DeclaringType}";
}
