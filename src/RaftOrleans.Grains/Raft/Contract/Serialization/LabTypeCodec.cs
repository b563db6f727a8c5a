using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace RaftOrleans.Grains;

/// <summary>The records of the lab's contract in grain calls: as JSON between processes, as they are inside one.</summary>
/// <remarks>The contract's records often grow a field, and commands and queries do not travel in them. One JSON codec keeps the contract free of Orleans.</remarks>
internal sealed class LabTypeCodec : IGeneralizedCodec, IGeneralizedCopier, ITypeFilter, IOptionalDeepCopier
{
    /// <summary>The name under which silos and clients know it.</summary>
    public const string Alias = "RaftOrleans.LabType";

    public static readonly JsonSerializerOptions Options = new() { IgnoreReadOnlyProperties = true, Converters = { new LogEntryJson() } };

    /// <summary>Adds the codecs of this library ahead of the application's, which may accept every type.</summary>
    public static void AddTo(ISerializerBuilder serializer)
    {
        IServiceCollection services = serializer.Services;
        if (services.Any(static service => service.ServiceType == typeof(LabTypeCodec)))
        {
            return;
        }

        LabTypeCodec records = new();
        services.AddSingleton(records).AddSingleton<ITypeFilter>(records);
        services.AddSingleton<ITypeConverter, WireNames>().AddSingleton<ITypeNameFilter, WireNames>();
        foreach (object codec in (object[])[records, new OwnListCodec()])
        {
            services.Insert(0, new ServiceDescriptor(typeof(IGeneralizedCodec), codec));
            services.Insert(0, new ServiceDescriptor(typeof(IGeneralizedCopier), codec));
        }

        serializer.Configure(static options => options.WellKnownTypeAliases[Alias] = typeof(LabTypeCodec));
    }

    public bool IsSupportedType(Type type) => type == typeof(LabTypeCodec) || WireRecords.Has(type);

    public bool? IsTypeAllowed(Type type) => IsSupportedType(type) ? true : null;

    public bool IsShallowCopyable() => true;

    public object? DeepCopy(object? input, CopyContext context) => input;

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] object value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (ReferenceCodec.TryWriteReferenceField(ref writer, fieldIdDelta, expectedType, value))
        {
            return;
        }

        // The value's type is written inside: for the runtime all these fields are of this codec's type.
        writer.WriteFieldHeader(fieldIdDelta, expectedType, typeof(LabTypeCodec), WireType.LengthPrefixed);
        byte[] name = System.Text.Encoding.UTF8.GetBytes(value.GetType().Name);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(value, value.GetType(), Options);
        writer.WriteVarUInt32((uint)(1 + name.Length + json.Length));
        writer.WriteByte((byte)name.Length);
        writer.Write(name);
        writer.Write(json);
    }

    public object? ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.WireType == WireType.Reference)
        {
            return ReferenceCodec.ReadReference(ref reader, field.FieldType);
        }

        field.EnsureWireType(WireType.LengthPrefixed);
        ReadOnlySpan<byte> bytes = reader.ReadBytes(reader.ReadVarUInt32());
        string name = System.Text.Encoding.UTF8.GetString(bytes.Slice(1, bytes[0]));
        object? value = JsonSerializer.Deserialize(bytes[(1 + bytes[0])..], WireRecords.Find(name), Options);
        ReferenceCodec.RecordObject(reader.Session, value!);
        return value;
    }
}
