using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using System.Text;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class OrleansVersionTests
{
    [Fact]
    public void This_Orleans_has_all_that_the_library_uses()
    {
        Assert.Equal(OrleansVersion.Tested, OrleansVersion.Running);
        Assert.Null(OrleansVersion.FindMissing(typeof(OrleansVersion).Module));
    }

    [Theory]
    [InlineData(nameof(SiloConnectionOptions))]
    [InlineData(nameof(SiloConnectionOptions.ConfigureSiloInboundConnection))]
    public void A_type_or_method_that_is_gone_is_named_with_the_supported_version(string name)
    {
        string gone = name[..^1] + "X";

        OrleansConfigurationException refusal = Assert.Throws<OrleansConfigurationException>(
            () => OrleansVersion.Require("silo", OrleansVersion.FindMissing(CallerThatAsksFor(gone, name))));

        Assert.Matches($"{gone}.* supports Orleans {OrleansVersion.Tested}", refusal.Message);
    }

    [Fact]
    public void A_further_field_in_the_list_of_silos_is_noticed()
    {
        TypeBuilder later = AssemblyBuilder.DefineDynamicAssembly(new("Later"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Later").DefineType("Entry");
        foreach (string name in typeof(MembershipEntry).GetProperties().Select(static property => property.Name).Append("Metadata"))
        {
            MethodBuilder setter = later.DefineMethod($"set_{name}", MethodAttributes.Public, null, [typeof(int)]);
            setter.GetILGenerator().Emit(OpCodes.Ret);
            later.DefineProperty(name, PropertyAttributes.None, typeof(int), null).SetSetMethod(setter);
        }

        Assert.Equal((true, false), (MemberRecord.Covers(typeof(MembershipEntry)), MemberRecord.Covers(later.CreateType())));
    }

    /// <summary>To the runtime, a caller that asks for another name is like a later Orleans without the usual one.</summary>
    private static Module CallerThatAsksFor(string gone, string usual)
    {
        PersistedAssemblyBuilder assembly = new(new("Caller"), typeof(object).Assembly);
        TypeBuilder type = assembly.DefineDynamicModule("Caller").DefineType("Caller");
        ILGenerator code = type.DefineMethod("Call", MethodAttributes.Static).GetILGenerator();
        code.Emit(OpCodes.Ldftn, typeof(SiloConnectionOptions).GetMethod(nameof(SiloConnectionOptions.ConfigureSiloInboundConnection))!);
        type.CreateType();
        using MemoryStream file = new();
        assembly.Save(file);
        Encoding.UTF8.GetBytes(gone).CopyTo(file.GetBuffer(), file.GetBuffer().AsSpan().IndexOf(Encoding.UTF8.GetBytes(usual)));
        file.Position = 0;
        return new AssemblyLoadContext(name: null, isCollectible: true).LoadFromStream(file).ManifestModule;
    }
}
