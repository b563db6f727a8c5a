using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace RaftOrleans.Grains;

/// <summary>Gives each type its form, from what the settings of Orleans' JSON serializer say about it. Thread-safe.</summary>
internal sealed partial class FormCatalog
{
    /// <summary>Most levels of JSON in a state.</summary>
    public const int MaxDepth = 1_000;

    private readonly ConcurrentDictionary<Type, Form> _forms = new();
    private readonly ConcurrentDictionary<Type, Place> _roots = new();
    private readonly ConcurrentDictionary<Type, ClassLayout> _layouts = new();
    private readonly ConcurrentDictionary<string, Form> _labelled = new(StringComparer.Ordinal);
    private readonly JsonSerializerSettings _settings;
    private readonly JsonSerializer _json;

    public FormCatalog(JsonSerializerSettings settings)
    {
        (_settings, _json) = (settings, JsonSerializer.Create(settings));

        // These run no code of the application, so they need no place on its list of allowed types.
        foreach (Type harmless in ScalarForm.Types.Concat([typeof(JObject), typeof(JArray), typeof(JValue), typeof(object)]))
        {
            _labelled[Of(harmless).Label] = Of(harmless);
        }
    }

    public JsonSerializerSettings Settings => _settings;

    public TypeNameHandling Labels => _json.TypeNameHandling;

    public PreserveReferencesHandling Ids => _json.PreserveReferencesHandling;

    /// <summary>Whether a type belongs to .NET, whose private fields are not ours to touch.</summary>
    public static bool IsPlatform(Type type) => type.Namespace?.Split('.')[0] is nameof(System) or nameof(Microsoft) or nameof(Newtonsoft);

    /// <summary>Whether .NET or the compiler has made the type.</summary>
    public static bool IsHidden(Type type) => IsPlatform(type) || type.Name.StartsWith('<');

    /// <summary>The name by which any build finds a type.</summary>
    public static string NameOf(Type type) => AssemblyDetails().Replace(type.AssemblyQualifiedName!, "");

    public Form Of(Type type) => _forms.GetOrAdd(type, static (type, self) => self.Create(type), this);

    public Place RootOf(Type type) => _roots.GetOrAdd(type, static (type, self) => new Place(self, type), this);

    public ClassLayout LayoutOf(Type type) =>
        _layouts.GetOrAdd(type, static (type, self) => new ClassLayout(self, type, self.ContractOf(type) as JsonObjectContract), this);

    public JsonContract ContractOf(Type type) => _json.ContractResolver.ResolveContract(type);

    public bool HasConverter(JsonContract contract) =>
        contract is JsonLinqContract or { Converter: not null } || _json.Converters.Any(one => one.CanConvert(contract.UnderlyingType));

    /// <exception cref="Exception">The application lacks the type, or does not allow it.</exception>
    public Form Find(string label) => _labelled.GetOrAdd(label, static (label, self) => self.Of(self.Bind(label)), this);

    /// <summary>Orleans' JSON serializer for the foreign values of one state, which shares the references of that state.</summary>
    public JsonSerializer CreateSerializer(IReferenceResolver references)
    {
        JsonSerializer json = JsonSerializer.Create(_settings);
        (json.ReferenceResolver, json.Formatting, json.FloatFormatHandling) = (references, Formatting.None, FloatFormatHandling.String);
        return json;
    }

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]*", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex AssemblyDetails();

    private Form Create(Type type)
    {
        JsonContract contract = ContractOf(type);
        bool hasConverter = HasConverter(contract);
        Form? own = hasConverter ? null
            : type.IsEnum || ScalarForm.Types.Contains(type) ? new ScalarForm(type)
            : CollectionForm.Create(this, contract) ?? (Form?)ClassForm.Create(this, contract);
        Form form = own ?? new ForeignForm(type, hasConverter);
        _json.SerializationBinder.BindToName(type, out string? assembly, out string? name);
        form.Label = AssemblyDetails().Replace(assembly is null ? name! : $"{name}, {assembly}", "");
        return form;
    }

    /// <param name="label">The type and its assembly. The arguments of a generic type stand in brackets, with commas of their own.</param>
    private Type Bind(string label)
    {
        int comma = label.IndexOf(',', label.LastIndexOf(']') + 1);
        return comma < 0
            ? _json.SerializationBinder.BindToType(null, label)
            : _json.SerializationBinder.BindToType(label[(comma + 1)..].Trim(), label[..comma]);
    }
}
