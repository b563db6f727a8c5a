using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Newtonsoft.Json.Serialization;
using JsonIncludeAttribute = System.Text.Json.Serialization.JsonIncludeAttribute;
using JsonProperty = Newtonsoft.Json.Serialization.JsonProperty;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;
using JsonSerializerSettings = Newtonsoft.Json.JsonSerializerSettings;

namespace RaftOrleans.Grains;

/// <param name="IsDeclaredAsStored">Whether the class has the member, and tells another serializer to store it.</param>
internal sealed record LostMember(Type Type, string Member, bool IsDeclaredAsStored);

/// <summary>
/// Finds the members of a stored JSON state that its classes lack or cannot set. It creates no instance of them. Thread-safe.
/// </summary>
internal sealed class LostMembers(JsonSerializerSettings settings)
{
    private const int MaxDepth = 256;

    private readonly JsonSerializer _json = JsonSerializer.Create(settings);
    private readonly ConcurrentDictionary<Type, JsonContract?> _contracts = new();
    private readonly ConcurrentDictionary<string, Type> _named = new(StringComparer.Ordinal);

    /// <exception cref="Exception">The serializer's parser is more lenient, and the application's binder may throw anything.</exception>
    public List<LostMember> FindIn(ReadOnlySpan<byte> json, Type declared)
    {
        List<LostMember> lost = [];
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = MaxDepth });
        reader.Read();
        Visit(ref reader, declared, lost);
        return lost;
    }

    /// <returns>Null for a member that the class reads in its own way, or not at all.</returns>
    private static Type? TypeOf(JsonObjectContract contract, string name, List<LostMember> lost)
    {
        JsonProperty? member = contract.Properties.GetClosestMatchProperty(name) is { Ignored: false } property
            ? property
            : contract.CreatorParameters.GetClosestMatchProperty(name);
        if (member is null && contract.ExtensionDataSetter is null)
        {
            lost.Add(new LostMember(contract.UnderlyingType, name, IsDeclaredAsStored: false));
        }
        else if (member is not null && FindUnsettable(contract, member) is { } closed)
        {
            bool isDeclared = closed.IsDefined(typeof(IdAttribute)) || closed.IsDefined(typeof(JsonIncludeAttribute));
            lost.Add(new LostMember(contract.UnderlyingType, name, isDeclared));
        }

        return member is { Converter: null, ItemConverter: null } ? member.PropertyType : null;
    }

    /// <summary>A computed property loses nothing, and the serializer fills an object or collection that a property already has.</summary>
    private static PropertyInfo? FindUnsettable(JsonObjectContract contract, JsonProperty member)
    {
        if (member.Writable || member.PropertyType is { IsValueType: false } type && type != typeof(string)
            || contract.CreatorParameters.GetClosestMatchProperty(member.PropertyName!) is not null)
        {
            return null;
        }

        const BindingFlags own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        return member.DeclaringType?.GetMember(member.UnderlyingName!, MemberTypes.Property, own) is [PropertyInfo property]
            && (property.CanWrite || property.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute)))
                ? property
                : null;
    }

    /// <summary>Moves the reader from the first token of a value to its last.</summary>
    private void Visit(ref Utf8JsonReader reader, Type? declared, List<LostMember> lost)
    {
        JsonContract? contract = declared is not null && reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray
            ? ContractOf(declared)
            : null;
        if (contract is not null && reader.TokenType == JsonTokenType.StartObject)
        {
            VisitMembers(ref reader, contract, lost);
        }
        else if (contract is JsonArrayContract list)
        {
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                Visit(ref reader, list.CollectionItemType, lost);
            }
        }
        else
        {
            reader.Skip();
        }
    }

    private void VisitMembers(ref Utf8JsonReader reader, JsonContract? contract, List<LostMember> lost)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = reader.GetString()!;
            reader.Read();
            if (name == "$type" && reader.TokenType == JsonTokenType.String)
            {
                contract = ContractOf(_named.GetOrAdd(reader.GetString()!, static (text, self) => self.Bind(text), this));
                continue;
            }

            Type? declared = (name, contract) switch
            {
                ("$id" or "$ref" or "$value", _) => null,
                ("$values", _) => contract?.UnderlyingType,
                (_, JsonDictionaryContract map) => map.DictionaryValueType,
                (_, JsonObjectContract members) => TypeOf(members, name, lost),
                _ => null,
            };
            Visit(ref reader, declared, lost);
        }
    }

    /// <returns>Null if a converter reads the type or its items.</returns>
    public JsonContract? ContractOf(Type type) => _contracts.GetOrAdd(
        type,
        static (type, json) => json.ContractResolver.ResolveContract(type) is { Converter: null, InternalConverter: null } contract
            and not JsonContainerContract { ItemConverter: not null }
            && !json.Converters.Any(converter => converter.CanConvert(type))
                ? contract
                : null,
        _json);

    /// <param name="name">The type and its assembly. The arguments of a generic type stand in brackets, with commas of their own.</param>
    private Type Bind(string name)
    {
        int comma = name.IndexOf(',', name.LastIndexOf(']') + 1);
        return comma < 0
            ? _json.SerializationBinder.BindToType(null, name)
            : _json.SerializationBinder.BindToType(name[(comma + 1)..].Trim(), name[..comma]);
    }
}
