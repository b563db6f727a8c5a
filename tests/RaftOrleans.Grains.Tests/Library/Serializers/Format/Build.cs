using System.Reflection;
using System.Text;
using Microsoft.Extensions.Options;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Serialization;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>The default format as one build has it. Nested classes of one name stand for the versions of a class.</summary>
/// <remarks>This build finds them in the class <c>version</c>.</remarks>
internal sealed class Build(Type version, Action<JsonSerializerSettings>? configure = null)
{
    private readonly DefaultFormat _format = Create(version, configure);

    public string Write<T>(T state, string earlier = "")
    {
        StateTrail trail = new();
        return Encoding.UTF8.GetString(Explain(trail, () => _format.Write([], state, Encoding.UTF8.GetBytes(earlier), trail)).Bytes);
    }

    public T Read<T>(string json)
    {
        StateTrail trail = new();
        return Explain(trail, () => _format.Read<T>(Encoding.UTF8.GetBytes(json), trail)).State!;
    }

    public T Copy<T>(T state) => Read<T>(Write(state));

    /// <summary>Reads a state, changes it, and writes it again.</summary>
    public string Change<T>(string json, Action<T> change)
    {
        T state = Read<T>(json);
        change(state);
        return Write(state, json);
    }

    public bool IsSure(Type type) => _format.Catalog.Of(type).IsSure;

    private static T Explain<T>(StateTrail trail, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{trail}: {failure.Message}", failure);
        }
    }

    private static DefaultFormat Create(Type version, Action<JsonSerializerSettings>? configure)
    {
        OrleansJsonSerializerOptions options = new();
        options.JsonSerializerSettings.SerializationBinder = new Versions(version);
        configure?.Invoke(options.JsonSerializerSettings);
        return new DefaultFormat(Options.Create(options));
    }

    private sealed class Versions(Type version) : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName) => Own(base.BindToType(assemblyName, typeName));

        private Type Own(Type type) => type.IsSZArray ? Own(type.GetElementType()!).MakeArrayType()
            : type.IsConstructedGenericType ? type.GetGenericTypeDefinition().MakeGenericType([.. type.GenericTypeArguments.Select(Own)])
            : (type.IsNested ? version.GetNestedType(type.Name, BindingFlags.Public | BindingFlags.NonPublic) : null) ?? type;
    }
}
