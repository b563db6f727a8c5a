using System.Buffers;
using System.Collections;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace RaftOrleans.Grains;

/// <summary>Sends the collection expressions of this library, and those of its types, as arrays.</summary>
/// <remarks>Their types are the compiler's. Orleans offers unknown types to the application's serializers, which may accept and then fail to read them.</remarks>
internal sealed class OwnListCodec : IGeneralizedCodec, IGeneralizedCopier
{
    public bool IsSupportedType(Type type) =>
        type.GenericTypeArguments is [var element] && (IsOwn(type) || IsOwn(element))
        && type.IsAssignableTo(typeof(IList)) && type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    public object? DeepCopy(object? input, CopyContext context) => context.DeepCopy<object>(ToArray((IList)input!));

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] object value)
        where TBufferWriter : IBufferWriter<byte>
    {
        Array array = ToArray((IList)value!);
        writer.Session.CodecProvider.GetCodec(array.GetType()).WriteField(ref writer, fieldIdDelta, expectedType, array);
    }

    public object? ReadValue<TInput>(ref Reader<TInput> reader, Field field) => throw new UnreachableException("the field has the type of the array");

    private static bool IsOwn(Type type) =>
        type.Assembly == typeof(OwnListCodec).Assembly || WireNames.IsMoved(type) || type.Assembly == typeof(NodeId).Assembly;

    private static Array ToArray(IList list)
    {
        Array array = Array.CreateInstance(list.GetType().GenericTypeArguments[0], list.Count);
        list.CopyTo(array, 0);
        return array;
    }
}
