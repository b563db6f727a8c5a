using Mono.Cecil;
using Mono.Cecil.Cil;

namespace RaftOrleans.Architecture.Tests;

/// <summary>Reads which types of a compiled assembly use each other. Nothing is loaded, so nothing runs.</summary>
/// <remarks>A nested type counts as its outermost type, so lambdas and async methods count too. Constants leave no trace in compiled code.</remarks>
internal static class TypeReferences
{
    /// <returns>For each outermost type, the full names of the others that it uses.</returns>
    public static Dictionary<string, HashSet<string>> Of(string path)
    {
        // The arguments of an attribute can be read only with the assemblies of their enums.
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(Path.GetDirectoryName(path));
        using var module = ModuleDefinition.ReadModule(path, new ReaderParameters { AssemblyResolver = resolver });
        return module.Types.ToDictionary(
            type => type.FullName,
            type => UsedBy(type).OfType<TypeReference>().SelectMany(Parts).OfType<TypeDefinition>()
                .Select(Outermost).Where(used => used != type).Select(used => used.FullName).ToHashSet());
    }

    private static TypeDefinition Outermost(TypeDefinition type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    /// <summary>Takes arrays and generic types apart.</summary>
    private static IEnumerable<TypeReference> Parts(TypeReference type) => type switch
    {
        GenericInstanceType generic => generic.GenericArguments.Append(generic.ElementType).SelectMany(Parts),
        TypeSpecification wrapper => Parts(wrapper.ElementType),
        _ => [type],
    };

    private static IEnumerable<TypeReference?> UsedBy(TypeDefinition type) =>
    [
        type.BaseType,
        .. type.Interfaces.Select(one => one.InterfaceType),
        .. ConstraintsOf(type),
        .. type.Fields.Select(field => field.FieldType),
        .. type.Fields.Concat<ICustomAttributeProvider>(type.Properties).Concat(type.Events).Append(type).SelectMany(AttributesOf),
        .. type.Methods.SelectMany(UsedBy),
        .. type.NestedTypes.SelectMany(UsedBy),
    ];

    private static IEnumerable<TypeReference?> UsedBy(MethodDefinition method) =>
    [
        .. SignatureOf(method),
        .. ConstraintsOf(method),
        .. method.Parameters.Append<ICustomAttributeProvider>(method).Append(method.MethodReturnType).SelectMany(AttributesOf),
        .. method.Body?.Variables.Select(variable => variable.VariableType) ?? [],
        .. method.Body?.ExceptionHandlers.Select(handler => handler.CatchType) ?? [],
        .. method.Body?.Instructions.SelectMany(UsedBy) ?? [],
    ];

    private static IEnumerable<TypeReference?> UsedBy(Instruction instruction) => instruction.Operand switch
    {
        TypeReference type => [type],
        FieldReference field => [field.DeclaringType, field.FieldType],
        MethodReference method => [method.DeclaringType, .. SignatureOf(method), .. (method as GenericInstanceMethod)?.GenericArguments ?? []],
        _ => [],
    };

    private static IEnumerable<TypeReference> SignatureOf(MethodReference method) =>
        method.Parameters.Select(parameter => parameter.ParameterType).Append(method.ReturnType);

    private static IEnumerable<TypeReference> ConstraintsOf(IGenericParameterProvider owner) =>
        owner.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType);

    private static IEnumerable<TypeReference> AttributesOf(ICustomAttributeProvider owner) =>
        owner.CustomAttributes.SelectMany(attribute => attribute.ConstructorArguments
            .Concat(attribute.Properties.Concat(attribute.Fields).Select(named => named.Argument))
            .SelectMany(TypesIn).Append(attribute.AttributeType));

    private static IEnumerable<TypeReference> TypesIn(CustomAttributeArgument argument) => argument.Value switch
    {
        TypeReference type => [type],
        CustomAttributeArgument boxed => TypesIn(boxed),
        CustomAttributeArgument[] elements => elements.SelectMany(TypesIn),
        _ => [argument.Type],
    };
}
