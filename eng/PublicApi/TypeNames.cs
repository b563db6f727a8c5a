using System.Collections.Immutable;
using System.Reflection.Metadata;

namespace RaftOrleans.PublicApi;

/// <summary>Names the types in signatures. Type parameters have numbers, because programs do not depend on their names.</summary>
internal sealed class TypeNames : ISignatureTypeProvider<string, object?>
{
    public static readonly TypeNames Instance = new();

    /// <summary>Left out of names, which halves the listings.</summary>
    private static readonly string[] UsualNamespaces =
    [
        "System", "System.Collections.Generic", "System.Threading", "System.Threading.Tasks", "System.Runtime.CompilerServices",
    ];

    public static string Of(MetadataReader reader, EntityHandle type) => type.Kind switch
    {
        HandleKind.TypeDefinition => Instance.GetTypeFromDefinition(reader, (TypeDefinitionHandle)type, 0),
        HandleKind.TypeReference => Instance.GetTypeFromReference(reader, (TypeReferenceHandle)type, 0),
        _ => Instance.GetTypeFromSpecification(reader, null, (TypeSpecificationHandle)type, 0),
    };

    public static string Of(MetadataReader reader, StringHandle space, StringHandle name) =>
        space.IsNil || UsualNamespaces.Contains(reader.GetString(space))
            ? reader.GetString(name)
            : $"{reader.GetString(space)}.{reader.GetString(name)}";

    /// <summary>The name of a generic type without its arguments.</summary>
    public static string Definition(string type) => type.Split('<')[0];

    public string GetTypeFromDefinition(MetadataReader reader, TypeDefinitionHandle handle, byte rawTypeKind)
    {
        TypeDefinition type = reader.GetTypeDefinition(handle);
        return type.IsNested ? $"{Of(reader, type.GetDeclaringType())}+{reader.GetString(type.Name)}" : Of(reader, type.Namespace, type.Name);
    }

    public string GetTypeFromReference(MetadataReader reader, TypeReferenceHandle handle, byte rawTypeKind)
    {
        TypeReference type = reader.GetTypeReference(handle);
        return type.ResolutionScope.Kind == HandleKind.TypeReference
            ? $"{Of(reader, type.ResolutionScope)}+{reader.GetString(type.Name)}"
            : Of(reader, type.Namespace, type.Name);
    }

    public string GetTypeFromSpecification(MetadataReader reader, object? genericContext, TypeSpecificationHandle handle, byte rawTypeKind) =>
        reader.GetTypeSpecification(handle).DecodeSignature(this, genericContext);

    public string GetPrimitiveType(PrimitiveTypeCode typeCode) => typeCode.ToString();

    public string GetGenericInstantiation(string genericType, ImmutableArray<string> typeArguments) =>
        $"{genericType}<{string.Join(", ", typeArguments)}>";

    public string GetGenericTypeParameter(object? genericContext, int index) => $"T{index}";

    public string GetGenericMethodParameter(object? genericContext, int index) => $"M{index}";

    public string GetSZArrayType(string elementType) => elementType + "[]";

    public string GetArrayType(string elementType, ArrayShape shape) => $"{elementType}[{new string(',', shape.Rank - 1)}]";

    public string GetByReferenceType(string elementType) => elementType + "&";

    public string GetPointerType(string elementType) => elementType + "*";

    public string GetPinnedType(string elementType) => elementType;

    // A modifier is part of the signature: it is all that tells 'init' from 'set'.
    public string GetModifiedType(string modifier, string unmodifiedType, bool isRequired) => $"{unmodifiedType} {modifier}";

    public string GetFunctionPointerType(MethodSignature<string> signature) =>
        $"delegate*<{string.Join(", ", signature.ParameterTypes.Add(signature.ReturnType))}>";
}
