using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;
using System.Text.Json;

namespace RaftOrleans.PublicApi;

/// <summary>Reads the signatures and traits of members. Properties and events appear as their accessors.</summary>
internal sealed class MemberReader(MetadataReader reader)
{
    public static bool IsVisible(MethodDefinition method) =>
        (method.Attributes & MethodAttributes.MemberAccessMask) is MethodAttributes.Public or MethodAttributes.Family or MethodAttributes.FamORAssem;

    public static bool IsVisible(FieldDefinition field) =>
        (field.Attributes & FieldAttributes.FieldAccessMask) is FieldAttributes.Public or FieldAttributes.Family or FieldAttributes.FamORAssem;

    /// <summary>Name and parameter types: what an implementation has in common with the method that it implements.</summary>
    public string Slot(StringHandle name, MethodSignature<string> signature) =>
        $"{reader.GetString(name)}({string.Join(", ", signature.ParameterTypes)})";

    public (string Signature, Traits Traits) Read(MethodDefinition method, bool isTypeSealed)
    {
        MethodAttributes flags = method.Attributes;
        MethodSignature<string> signature = method.DecodeSignature(TypeNames.Instance, null);
        Traits traits = [.. Limits(method.GetCustomAttributes()), .. Constraints(method.GetGenericParameters())];
        traits.AddIf((flags & MethodAttributes.MemberAccessMask) != MethodAttributes.Public, "!protected");
        traits.AddIf(!isTypeSealed && flags.HasFlag(MethodAttributes.Virtual) && !flags.HasFlag(MethodAttributes.Final), "virtual");
        traits.AddIf(Has(method.GetCustomAttributes(), "ExtensionAttribute"), "extension");

        string[] parameters = [.. signature.ParameterTypes];
        foreach (Parameter parameter in method.GetParameters().Select(reader.GetParameter))
        {
            string name = parameter.SequenceNumber == 0 ? "result" : reader.GetString(parameter.Name);
            CustomAttributeHandleCollection attributes = parameter.GetCustomAttributes();
            traits.UnionWith(TupleNames(name, attributes));
            traits.AddIf(Has(attributes, "ParamArrayAttribute") || Has(attributes, "ParamCollectionAttribute"), "params");
            traits.AddIf(parameter.Attributes.HasFlag(ParameterAttributes.Optional), $"{name} = {Value(parameter.GetDefaultValue())}");
            if (parameter.SequenceNumber > 0)
            {
                string direction = parameter.Attributes.HasFlag(ParameterAttributes.Out) ? "out "
                    : parameter.Attributes.HasFlag(ParameterAttributes.In) ? "in "
                    : "";
                parameters[parameter.SequenceNumber - 1] = $"{direction}{parameters[parameter.SequenceNumber - 1]} {name}";
            }
        }

        string prefix = flags.HasFlag(MethodAttributes.Static) ? "static " : "";
        string arity = signature.GenericParameterCount > 0 ? $"`{signature.GenericParameterCount}" : "";
        return ($"{prefix}{reader.GetString(method.Name)}{arity}({string.Join(", ", parameters)}) -> {signature.ReturnType}", traits);
    }

    public (string Signature, Traits Traits) Read(FieldDefinition field)
    {
        FieldAttributes flags = field.Attributes;
        Traits traits = [.. Limits(field.GetCustomAttributes()), .. TupleNames("value", field.GetCustomAttributes())];
        traits.AddIf((flags & FieldAttributes.FieldAccessMask) != FieldAttributes.Public, "!protected");
        traits.AddIf(flags.HasFlag(FieldAttributes.InitOnly), "!readonly");

        // Compiled programs hold a copy of a constant.
        traits.AddIf(flags.HasFlag(FieldAttributes.Literal), $"= {Value(field.GetDefaultValue())}");
        string prefix = flags.HasFlag(FieldAttributes.Literal) ? "const " : flags.HasFlag(FieldAttributes.Static) ? "static " : "";
        return ($"{prefix}{reader.GetString(field.Name)} -> {field.DecodeSignature(TypeNames.Instance, null)}", traits);
    }

    public IEnumerable<string> Constraints(GenericParameterHandleCollection parameters)
    {
        foreach (GenericParameter parameter in parameters.Select(reader.GetGenericParameter))
        {
            foreach (GenericParameterAttributes flag in Enum.GetValues<GenericParameterAttributes>())
            {
                if (int.IsPow2((int)flag) && parameter.Attributes.HasFlag(flag))
                {
                    bool isLimit = GenericParameterAttributes.SpecialConstraintMask.HasFlag(flag);
                    yield return $"{(isLimit ? "!" : "")}where {parameter.Index}: {flag}";
                }
            }

            foreach (GenericParameterConstraint constraint in parameter.GetConstraints().Select(reader.GetGenericParameterConstraint))
            {
                yield return $"!where {parameter.Index}: {TypeNames.Of(reader, constraint.Type)}";
            }
        }
    }

    /// <summary>The attributes that make the compiler reject a use.</summary>
    public IEnumerable<string> Limits(CustomAttributeHandleCollection attributes)
    {
        if (Has(attributes, "System.Diagnostics.CodeAnalysis.ExperimentalAttribute"))
        {
            yield return "!experimental";
        }

        // The compiler marks what older compilers must not use in the same way.
        foreach (BlobReader blob in Has(attributes, "CompilerFeatureRequiredAttribute") ? [] : Arguments(attributes, "ObsoleteAttribute"))
        {
            // Only (message, isError) has one byte between the message and the number of named arguments.
            if (blob.RemainingBytes > 2 && blob.ReadSerializedString() is not null && blob.RemainingBytes == 3 && blob.ReadBoolean())
            {
                yield return "!obsolete as an error";
            }
        }
    }

    public bool Has(CustomAttributeHandleCollection attributes, string type) => Arguments(attributes, type).Any();

    private IEnumerable<string> TupleNames(string owner, CustomAttributeHandleCollection attributes) =>
        Arguments(attributes, "TupleElementNamesAttribute").Select(blob =>
            $"{owner} names ({string.Join(", ", Enumerable.Range(0, blob.ReadInt32()).Select(_ => blob.ReadSerializedString()))})");

    private IEnumerable<BlobReader> Arguments(CustomAttributeHandleCollection attributes, string type)
    {
        foreach (CustomAttribute attribute in attributes.Select(reader.GetCustomAttribute))
        {
            if (attribute.Constructor.Kind == HandleKind.MemberReference
                && TypeNames.Of(reader, reader.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent) == type)
            {
                BlobReader blob = reader.GetBlobReader(attribute.Value);
                blob.Offset = sizeof(ushort);
                yield return blob;
            }
        }
    }

    private string Value(ConstantHandle handle)
    {
        if (handle.IsNil)
        {
            return "default";
        }

        Constant constant = reader.GetConstant(handle);
        return reader.GetBlobReader(constant.Value).ReadConstant(constant.TypeCode) switch
        {
            null => "default",
            char letter => JsonSerializer.Serialize(letter),
            string text => JsonSerializer.Serialize(text).Replace("|", "\\u007C", StringComparison.Ordinal),
            var value => string.Create(CultureInfo.InvariantCulture, $"{value}"),
        };
    }
}
