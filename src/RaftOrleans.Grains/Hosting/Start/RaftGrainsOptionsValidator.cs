using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo with options that are not allowed before it starts, with all that is wrong in one message.</summary>
internal sealed class RaftGrainsOptionsValidator(IOptions<RaftGrainsOptions> options, IServiceProvider services) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        List<string> errors = [.. options.Value.Validate()];
        if (services.GetKeyedService<IGrainStorage>(options.Value.StorageProvider) is null)
        {
            string name = options.Value.StorageProvider;
            errors.Add($"{nameof(RaftGrainsOptions.StorageProvider)} is '{name}', and no grain storage provider has this name");
        }

        if (options.Value.Placement == NodePlacement.Spread && services.GetService<WriteAheadLog>() is { } log)
        {
            errors.Add(
                $"{nameof(RaftGrainsOptions.Placement)} is {NodePlacement.Spread}, and the disks of nodes are in {log.Path} (AddRaftFiles), where"
                + $" other silos do not find them; the placement must be {NodePlacement.Home}, which is the default with files");
        }

        IEnumerable<string> typed = services.GetServices<LimitedGroup>().Where(static group => group.IsTyped).Select(static group => group.Name);
        errors.AddRange(options.Value.Quotas.Keys.Except(typed, StringComparer.OrdinalIgnoreCase).Select(static group =>
            $"{nameof(RaftGrainsOptions.Quotas)} names '{group}', which is not a registered typed group; a grain storage has the option {nameof(RaftGrainStorageOptions.QuotaBytes)}"));
        if (errors.Count > 0)
        {
            throw new OrleansConfigurationException($"{nameof(RaftGrainsOptions)}: {Diagnostic.All(errors)}");
        }
    }
}
