using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>One build of an application, which is never started. Words say how it sets up the serializers of its default storage.</summary>
internal sealed class ApplicationBuild : IDisposable
{
    private const string Section = "Orleans:GrainStorage:Default";

    private readonly IHost _host;
    private readonly IServiceCollection _registered;

    /// <remarks>
    /// <c>key=json</c>, <c>key=binary</c> or <c>key=newtonsoft</c> is its SerializerKey, and <c>earlier=</c> its EarlierSerializerKey.
    /// <c>unregistered</c> drops the keyed serializers, and <c>swapped</c> gives the key json to the binary one. <c>untyped</c> switches
    /// off $type and $id, and <c>json-default</c> makes System.Text.Json the default. <c>options</c> puts it into the named options.
    /// </remarks>
    public ApplicationBuild(string setUp, string provider = "Raft", Action<IServiceCollection>? more = null)
    {
        string[] words = setUp.Split(' ');
        HostApplicationBuilder builder = TestApplication.Builder(($"{Section}:ProviderType", provider), ("Raft:AllowInMemory", "true"));
        builder.Configuration[$"{Section}:SerializerKey"] = ValueOf("key=");
        builder.Configuration[$"{Section}:EarlierSerializerKey"] = ValueOf("earlier=");
        builder.Logging.AddProvider(Log);
        builder.UseOrleans(silo =>
        {
            if (provider != "Raft")
            {
                silo.UseLocalhostClustering();
            }

            if (words.Contains("json-default"))
            {
                silo.UseSystemTextJsonGrainStorageSerializer();
            }
        });
        if (!words.Contains("unregistered"))
        {
            Type json = words.Contains("swapped") ? typeof(OrleansGrainStorageSerializer) : typeof(SystemTextJsonGrainStorageSerializer);
            builder.Services.AddKeyedSingleton(typeof(IGrainStorageSerializer), "json", json)
                .AddKeyedSingleton<IGrainStorageSerializer, OrleansGrainStorageSerializer>("binary")
                .AddKeyedSingleton<IGrainStorageSerializer, JsonGrainStorageSerializer>("newtonsoft");
        }

        if (words.Contains("options"))
        {
            builder.Services.AddOptions<RaftGrainStorageOptions>("Default").Configure<IServiceProvider>(static (options, all) =>
                options.GrainStorageSerializer = all.GetRequiredKeyedService<IGrainStorageSerializer>("json"));
        }

        builder.Services.PostConfigure<OrleansJsonSerializerOptions>(options =>
        {
            JsonSerializerSettings settings = options.JsonSerializerSettings;
            settings.SerializationBinder = new SameName(this, settings.SerializationBinder!);
            if (words.Contains("untyped"))
            {
                (settings.TypeNameHandling, settings.PreserveReferencesHandling) = (TypeNameHandling.None, PreserveReferencesHandling.None);
            }
        });
        more?.Invoke(builder.Services);
        (_registered, _host) = (builder.Services, builder.Build());

        string? ValueOf(string name) => words.FirstOrDefault(word => word.StartsWith(name, StringComparison.Ordinal))?[name.Length..];
    }

    public WatchedLog Log { get; } = new();

    public IServiceProvider Services => _host.Services;

    /// <summary>The class that stands for every stored <see cref="IAccount"/> in this build. A real one would keep its name.</summary>
    public Type? Account { get; set; }

    /// <summary>The serializer that the storage has after a start.</summary>
    public StateSerializer Open(int version = ClusterVersions.WholeStates, bool hasSkippedConventions = false)
    {
        RaftGrainStorageOptions named = Services.GetRequiredService<IOptionsMonitor<RaftGrainStorageOptions>>().Get("Default");
        return new StorageSerializers(_registered, Services).Open(
            "Default",
            new RaftGrainStorageOptions { EarlierSerializerKey = named.EarlierSerializerKey },
            new StorageVersion(() => version, () => hasSkippedConventions, Task.CompletedTask));
    }

    /// <param name="key">Null for the default serializer.</param>
    public IGrainStorageSerializer Plain(string? key) => Services.GetRequiredKeyedService<IGrainStorageSerializer>(key);

    public void Dispose()
    {
        _host.Dispose();
        Log.Dispose();
    }

    private sealed class SameName(ApplicationBuild build, ISerializationBinder inner) : ISerializationBinder
    {
        public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
            inner.BindToName(serializedType, out assemblyName, out typeName);

        public Type BindToType(string? assemblyName, string typeName)
        {
            Type stored = inner.BindToType(assemblyName, typeName);
            return stored.IsAssignableTo(typeof(IAccount)) ? build.Account ?? stored : stored;
        }
    }
}
