using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace RaftOrleans.PublicApi;

/// <summary>Reads the surfaces of assemblies that belong together from their metadata, without loading them or their dependencies.</summary>
internal sealed class SurfaceReader
{
    /// <summary>Orleans generates these types from others, which are compared.</summary>
    private const string Generated = "OrleansCodeGen.";

    private readonly Dictionary<string, Definition> _visible = [];

    private SurfaceReader()
    {
    }

    /// <summary>The surface of each assembly, by its name.</summary>
    public static Dictionary<string, AssemblySurface> Read(IEnumerable<byte[]> images)
    {
        PEReader[] files = [.. images.Select(image => new PEReader([.. image]))];
        try
        {
            return new SurfaceReader().Read([.. files.Select(file => file.GetMetadataReader())]);
        }
        finally
        {
            Array.ForEach(files, file => file.Dispose());
        }
    }

    private static IEnumerable<Definition> VisibleTypes(MetadataReader reader) => reader.TypeDefinitions
        .Where(handle => IsVisible(reader, reader.GetTypeDefinition(handle)))
        .Select(handle => new Definition(reader, reader.GetTypeDefinition(handle), TypeNames.Of(reader, handle)))
        .Where(type => !type.Name.StartsWith(Generated, StringComparison.Ordinal));

    private static bool IsVisible(MetadataReader reader, TypeDefinition type) => (type.Attributes & TypeAttributes.VisibilityMask) switch
    {
        TypeAttributes.Public => true,
        TypeAttributes.NestedPublic or TypeAttributes.NestedFamily or TypeAttributes.NestedFamORAssem =>
            IsVisible(reader, reader.GetTypeDefinition(type.GetDeclaringType())),
        _ => false,
    };

    private Dictionary<string, AssemblySurface> Read(MetadataReader[] readers)
    {
        foreach (Definition type in readers.SelectMany(VisibleTypes))
        {
            _visible[type.Name] = type;
        }

        return readers.ToDictionary(reader => reader.GetString(reader.GetAssemblyDefinition().Name), Read);
    }

    private AssemblySurface Read(MetadataReader reader)
    {
        AssemblySurface assembly = new();
        foreach (Definition type in VisibleTypes(reader))
        {
            assembly.Types.Add(type.Name, Read(type));
        }

        foreach (ExportedType type in reader.ExportedTypes.Select(reader.GetExportedType).Where(type => type.IsForwarder))
        {
            AssemblyReference target = reader.GetAssemblyReference((AssemblyReferenceHandle)type.Implementation);
            assembly.Forwards.Add(TypeNames.Of(reader, type.Namespace, type.Name), reader.GetString(target.Name));
        }

        return assembly;
    }

    private TypeSurface Read(Definition type)
    {
        Definition[] lineage = [.. Lineage(type)];
        TypeSurface surface = new() { Traits = TraitsOf(type, lineage) };

        // The runtime finds a member in a base class, but not in a base interface. An override adds nothing for programs.
        foreach (Definition owner in lineage)
        {
            var methods = owner.Methods.Where(method => MemberReader.IsVisible(method) && !IsOverride(method))
                .Where(method => owner == type || !method.Attributes.HasFlag(MethodAttributes.RTSpecialName))
                .Select(method => owner.Members.Read(method, type.Is(TypeAttributes.Sealed)));
            var fields = owner.Type.GetFields().Select(owner.Reader.GetFieldDefinition).Where(MemberReader.IsVisible).Select(owner.Members.Read);
            foreach ((string signature, Traits traits) in methods.Concat(fields))
            {
                surface.Members.TryAdd(signature, traits);
            }

            surface.Needs.UnionWith(owner.Required.Select(name => $"a value for {name}"));
        }

        if (type.Is(TypeAttributes.Interface))
        {
            surface.Needs.UnionWith(UnimplementedOfInterface(type));
        }
        else if (type.Is(TypeAttributes.Abstract) && surface.Members.Keys.Any(member => member.StartsWith(".ctor", StringComparison.Ordinal)))
        {
            surface.Needs.UnionWith(UnimplementedOfClass(lineage));
        }

        return surface;
    }

    private static bool IsOverride(MethodDefinition method) =>
        (method.Attributes & (MethodAttributes.Virtual | MethodAttributes.NewSlot | MethodAttributes.Static)) == MethodAttributes.Virtual;

    private static Traits TraitsOf(Definition type, Definition[] lineage)
    {
        CustomAttributeHandleCollection attributes = type.Type.GetCustomAttributes();
        Traits traits = [.. type.Members.Limits(attributes), .. type.Members.Constraints(type.Type.GetGenericParameters())];
        traits.Add(type.Is(TypeAttributes.Interface) ? "interface" : type.Base is "ValueType" or "Enum" ? "value type" : "class");
        traits.AddIf(type.Is(TypeAttributes.Sealed), "!sealed");
        traits.AddIf(type.Is(TypeAttributes.Abstract), "!abstract");
        traits.AddIf(type.Type.IsNested && (type.Type.Attributes & TypeAttributes.VisibilityMask) != TypeAttributes.NestedPublic, "!protected");
        traits.AddIf(type.Members.Has(attributes, "IsByRefLikeAttribute"), "!ref struct");
        traits.UnionWith(lineage.SelectMany(owner => owner.Interfaces.Append(owner.Base))
            .Where(parent => parent is not (null or "Object" or "ValueType")).Select(parent => $"is {parent}"));
        return traits;
    }

    /// <summary>The type and its base classes, as far as these assemblies define them.</summary>
    private IEnumerable<Definition> Lineage(Definition type)
    {
        for (Definition? next = type; next is not null; next = next.Base is { } parent ? Find(parent) : null)
        {
            yield return next;
        }
    }

    private Definition? Find(string type) => _visible.GetValueOrDefault(TypeNames.Definition(type));

    private IEnumerable<string> UnimplementedOfInterface(Definition type)
    {
        // The compiler lists all base interfaces, also the indirect ones.
        Definition[] own = [type, .. type.Interfaces.Select(Find).OfType<Definition>()];
        HashSet<string> defaults = [.. own.SelectMany(owner => owner.DefaultImplementations)];
        return own.SelectMany(owner => owner.Methods.Where(IsAbstract).Select(method => $"{owner.Name}.{owner.Slot(method)}"))
            .Where(slot => !defaults.Contains(slot))
            .Concat(type.Interfaces.Where(parent => Find(parent) is null));
    }

    private static IEnumerable<string> UnimplementedOfClass(Definition[] lineage) => lineage
        .SelectMany(owner => owner.Methods.Select(method => (Slot: owner.Slot(method), IsAbstract: IsAbstract(method))))
        .DistinctBy(method => method.Slot).Where(method => method.IsAbstract).Select(method => method.Slot);

    private static bool IsAbstract(MethodDefinition method) => method.Attributes.HasFlag(MethodAttributes.Abstract);

    private sealed record Definition(MetadataReader Reader, TypeDefinition Type, string Name)
    {
        public MemberReader Members { get; } = new(Reader);

        public string? Base => Type.BaseType.IsNil ? null : TypeNames.Of(Reader, Type.BaseType);

        public IEnumerable<MethodDefinition> Methods => Type.GetMethods().Select(Reader.GetMethodDefinition);

        public IEnumerable<string> Interfaces => Type.GetInterfaceImplementations()
            .Select(handle => Reader.GetInterfaceImplementation(handle).Interface)
            .Where(parent => parent.Kind != HandleKind.TypeDefinition || IsVisible(Reader, Reader.GetTypeDefinition((TypeDefinitionHandle)parent)))
            .Select(parent => TypeNames.Of(Reader, parent));

        public IEnumerable<string> Required => Type.GetProperties().Select(Reader.GetPropertyDefinition)
            .Select(property => (property.Name, Attributes: property.GetCustomAttributes()))
            .Concat(Type.GetFields().Select(Reader.GetFieldDefinition).Select(one => (one.Name, Attributes: one.GetCustomAttributes())))
            .Where(member => Members.Has(member.Attributes, "RequiredMemberAttribute")).Select(member => Reader.GetString(member.Name));

        /// <summary>The methods of base interfaces to which this interface gives a body.</summary>
        public IEnumerable<string> DefaultImplementations => Type.GetMethodImplementations().Select(Reader.GetMethodImplementation)
            .Where(pair => !IsAbstract(Reader.GetMethodDefinition((MethodDefinitionHandle)pair.MethodBody)))
            .Select(pair => Declaration(pair.MethodDeclaration));

        public bool Is(TypeAttributes flag) => Type.Attributes.HasFlag(flag);

        public string Slot(MethodDefinition method) => Members.Slot(method.Name, method.DecodeSignature(TypeNames.Instance, null));

        private string Declaration(EntityHandle handle)
        {
            if (handle.Kind == HandleKind.MethodDefinition)
            {
                MethodDefinition method = Reader.GetMethodDefinition((MethodDefinitionHandle)handle);
                return $"{TypeNames.Of(Reader, method.GetDeclaringType())}.{Slot(method)}";
            }

            MemberReference reference = Reader.GetMemberReference((MemberReferenceHandle)handle);
            string slot = Members.Slot(reference.Name, reference.DecodeMethodSignature(TypeNames.Instance, null));
            return $"{TypeNames.Definition(TypeNames.Of(Reader, reference.Parent))}.{slot}";
        }
    }
}
