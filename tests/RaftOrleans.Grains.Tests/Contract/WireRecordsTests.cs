using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Serialization;

/// <summary>A record that is missing from <see cref="WireRecords"/> would only fail in a call between two silos.</summary>
public sealed class WireRecordsTests
{
    [Fact]
    public void Every_type_in_a_call_or_in_a_generated_serializer_has_a_codec()
    {
        using ServiceProvider services = new ServiceCollection().AddSerializer(LabTypeCodec.AddTo).BuildServiceProvider();
        Type[] own = typeof(WireRecords).Assembly.GetTypes();
        IEnumerable<Type> inCalls = own.Where(static type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
            .SelectMany(static type => type.GetMethods())
            .SelectMany(static method => method.GetParameters().Select(static one => one.ParameterType).Append(method.ReturnType));
        IEnumerable<Type> inFields = own.SelectMany(static type => type.GetProperties())
            .Where(static property => property.IsDefined(typeof(IdAttribute), inherit: false))
            .Select(static property => property.PropertyType);
        Type[] named =
            [.. inCalls.Concat(inFields).SelectMany(PartsOf).Where(static type => type.Assembly == typeof(GroupStatus).Assembly)];
        Type[] sent = [.. typeof(GroupStatus).Assembly.GetTypes().Where(type => !type.IsAbstract && named.Any(type.IsAssignableTo))];

        Assert.Contains(typeof(TransferRequest), sent);
        Assert.All(sent, type => Assert.NotNull(services.GetRequiredService<ICodecProvider>().TryGetCodec(type)));
    }

    [Fact]
    public void A_namespace_does_not_put_a_type_on_the_wire()
    {
        Assert.Equal(typeof(GroupStatus), WireRecords.Find("GroupStatus"));
        Assert.Throws<NotSupportedException>(() => WireRecords.Find(nameof(KeeperOptions)));
    }

    private static IEnumerable<Type> PartsOf(Type type) =>
        type.GetElementType() is { } element ? PartsOf(element) : type.GenericTypeArguments.SelectMany(PartsOf).Append(type);
}
