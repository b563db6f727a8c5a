using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.TypeSystem;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Serialization;

/// <summary>A record that is missing from <see cref="WireRecords"/> would only fail in a call between two silos.</summary>
public sealed class WireRecordsTests
{
    private static readonly Type[] Own = typeof(WireRecords).Assembly.GetTypes();
    private static readonly Type[] Interfaces =
        Array.FindAll(Own, static type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)));

    private static readonly TypeConverter Names = new ServiceCollection().AddSerializer(LabTypeCodec.AddTo)
        .Configure<TypeManifestOptions>(static options => options.AddAllowedType(typeof(ICommand<GroupStatus>[])))
        .BuildServiceProvider().GetRequiredService<TypeConverter>();

    [Fact]
    public void Every_moved_type_is_found_by_its_name_on_the_wire() => Assert.All(
        OnTheWire().Where(static type => WireNames.IsMoved(type) && !type.IsAbstract),
        static type => Assert.Equal(type, Names.Parse(Names.Format(type))));

    [Theory]
    [InlineData(typeof(LogLine[]), "RaftOrleans.Lab.LogLine[],RaftOrleans.Abstractions")]
    [InlineData(typeof(List<NodeReport>), "System.Collections.Generic.List`1[[RaftOrleans.Lab.NodeReport,RaftOrleans.Abstractions]]")]
    [InlineData(
        typeof((LinkFrame, int)[]), "System.ValueTuple`2[[RaftOrleans.Simulation.LinkFrame,RaftOrleans.Abstractions],[int]][]")]
    [InlineData(
        typeof(ICommand<GroupStatus>[]),
        "RaftOrleans.ICommand`1[[RaftOrleans.Lab.GroupStatus,RaftOrleans.Abstractions]][],RaftOrleans.Abstractions")]
    public void A_moved_type_has_its_name_within_others_too(Type type, string name)
    {
        Assert.Equal(name, Names.Format(type));
        Assert.Equal(type, Names.Parse(name));
    }

    [Fact]
    public void A_process_that_has_not_set_Raft_up_reads_every_public_exception()
    {
        using ServiceProvider plain = new ServiceCollection().AddSerializer().BuildServiceProvider();
        Type[] exceptions = [.. OnTheWire().Where(static type => type.IsPublic && type.IsAssignableTo(typeof(Exception)))];

        Assert.Contains(typeof(RaftCommandException), exceptions);
        Assert.All(exceptions, type => Assert.Equal(type, plain.GetRequiredService<TypeConverter>().Parse(Names.Format(type))));
    }

    [Fact]
    public void An_unknown_name_is_not_found() => Assert.False(Names.TryParse("RaftOrleans.Lab.Gone,RaftOrleans.Abstractions", out _));

    [Fact]
    public void A_grain_state_in_JSON_finds_a_moved_type_by_its_earlier_name() => Assert.Equal(
        typeof(List<ClusterSilo>),
        new OrleansJsonSerializationBinder(Names, new CachedTypeResolver())
            .BindToType("System.Private.CoreLib", "System.Collections.Generic.List`1[[RaftOrleans.Lab.ClusterSilo, RaftOrleans.Abstractions]]"));

    [Theory]
    [InlineData("RaftOrleans.Lab.KeeperOptions")]
    [InlineData("RaftOrleans.Lab.GroupClient")]
    [InlineData("RaftOrleans.Core.GroupClient")]
    public void No_name_allows_a_type_that_Orleans_refuses(string name) =>
        Assert.Throws<InvalidOperationException>(() => Names.Parse($"{name},RaftOrleans.Abstractions"));

    /// <summary>Without an alias, Orleans names a method by a hash of its parameters' namespaces.</summary>
    [Fact]
    public void Every_method_of_a_grain_has_an_alias() => Assert.DoesNotContain(
        Interfaces.SelectMany(static type => type.GetMethods()), static method => !method.IsDefined(typeof(AliasAttribute), inherit: false));

    [Fact]
    public void Every_type_in_a_call_or_in_a_generated_serializer_has_a_codec()
    {
        using ServiceProvider services = new ServiceCollection().AddSerializer(LabTypeCodec.AddTo).BuildServiceProvider();
        Type[] named = [.. InCallsAndFields().Where(WireNames.IsMoved)];
        Type[] moved = [.. typeof(GroupStatus).Assembly.GetTypes(), .. typeof(ClusterReport).Assembly.GetTypes()];
        Type[] sent = [.. moved.Where(type => !type.IsAbstract && named.Any(type.IsAssignableTo))];

        Assert.Contains(typeof(TransferRequest), sent);
        Assert.All(sent, type => Assert.NotNull(services.GetRequiredService<ICodecProvider>().TryGetCodec(type)));
    }

    [Fact]
    public void A_namespace_does_not_put_a_type_on_the_wire()
    {
        Assert.Equal(typeof(GroupStatus), WireRecords.Find("GroupStatus"));
        Assert.Throws<NotSupportedException>(() => WireRecords.Find(nameof(KeeperOptions)));
    }

    [Fact]
    public void Every_type_on_the_wire_keeps_its_full_name()
    {
        string path = Path.Combine(RepositoryTop.Find(), "eng", "wire-types.txt");
        string[] pinned = [.. File.ReadLines(path).Where(static line => !line.StartsWith('#'))];
        string[] present = [.. OnTheWire().Select(NameOf).Distinct().Order(StringComparer.Ordinal)];

        Assert.True(pinned.All(present.Contains), $"Released silos need these names:\n{string.Join('\n', pinned.Except(present))}");
        Assert.True(present.All(pinned.Contains), $"Add these lines to {path}:\n{string.Join('\n', present.Except(pinned))}");
    }

    /// <summary>Orleans also sends the class of an exception, and derives the address of a grain from its class.</summary>
    private static IEnumerable<Type> OnTheWire()
    {
        Assembly[] libraries =
        [
            typeof(WireRecords).Assembly,
            .. typeof(WireRecords).Assembly.GetReferencedAssemblies()
                .Where(static name => name.Name!.StartsWith("RaftOrleans", StringComparison.Ordinal)).Select(Assembly.Load),
        ];
        HashSet<Type> named =
        [
            .. InCallsAndFields(), .. WireRecords.All,
            .. Own.SelectMany(static type => type.GetInterfaces())
                .Where(static face => face.Namespace is "Orleans.Serialization.Codecs" || face.Name == typeof(IConverter<,>).Name)
                .SelectMany(PartsOf),
        ];
        return libraries.SelectMany(static library => library.GetTypes())
            .Where(static type => type.Namespace?.StartsWith("RaftOrleans", StringComparison.Ordinal) == true)
            .Where(type => named.Contains(type) || type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false)
                || type.IsAssignableTo(typeof(IAddressable)) || type.IsAssignableTo(typeof(Exception)));
    }

    private static string NameOf(Type type) => (WireNames.IsMoved(type)
            ? Names.Format(type).Replace(",", ", ", StringComparison.Ordinal)
            : $"{type.FullName}, {type.Assembly.GetName().Name}")
        + string.Concat(type.GetCustomAttributes<AliasAttribute>(inherit: false).Select(static alias => $" as {alias.Alias}"));

    private static IEnumerable<Type> InCallsAndFields()
    {
        IEnumerable<Type> inCalls = Interfaces.SelectMany(static type => type.GetMethods())
            .SelectMany(static method => method.GetParameters().Select(static one => one.ParameterType).Append(method.ReturnType));
        IEnumerable<Type> inFields = Own.SelectMany(static type => type.GetProperties())
            .Where(static property => property.IsDefined(typeof(IdAttribute), inherit: false))
            .Select(static property => property.PropertyType);
        return inCalls.Concat(inFields).SelectMany(PartsOf);
    }

    private static IEnumerable<Type> PartsOf(Type type) =>
        type.GetElementType() is { } element ? PartsOf(element) : type.GenericTypeArguments.SelectMany(PartsOf).Append(type);
}
