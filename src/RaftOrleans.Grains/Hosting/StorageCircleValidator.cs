using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo whose Raft groups would keep their own records in a storage that consists of Raft groups.</summary>
internal sealed class StorageCircleValidator(string storage, IOptions<RaftGrainsOptions> options) : IConfigurationValidator
{
    public void ValidateConfiguration()
    {
        if (options.Value.StorageProvider == storage)
        {
            throw new OrleansConfigurationException(
                $"{nameof(RaftGrainsOptions.StorageProvider)} is '{storage}', a grain storage in Raft groups, but it holds the records of these groups;"
                + $" it must be a storage of another kind, or '{RaftGrainsOptions.MemoryProvider}', the default");
        }
    }
}
