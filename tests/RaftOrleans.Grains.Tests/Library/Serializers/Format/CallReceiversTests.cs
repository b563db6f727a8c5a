using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RaftOrleans.Grains.Tests.StateFormats;

public sealed class CallReceiversTests
{
    [Theory]
    [InlineData(nameof(Lists.OnField), "_one")]
    [InlineData(nameof(Lists.OnGetter), "get_Other")]
    [InlineData(nameof(Lists.WithCalls), "_one")]
    [InlineData(nameof(Lists.WithNewArray), "_rows")]
    [InlineData(nameof(Lists.OnItem), "get_Item")]
    [InlineData(nameof(Lists.Twice), "_one get_Other")]
    [InlineData(nameof(Lists.WithBranch), "_one")]
    [InlineData(nameof(Lists.WithLambda), "_one")]
    [InlineData(nameof(Lists.IfNotNull), "_later")]
    [InlineData(nameof(Lists.OnCreated), "_later")]
    [InlineData(nameof(Lists.InHandler), "_one")]
    [InlineData(nameof(Lists.OnParameter), "")]
    public void A_call_belongs_to_the_member_below_its_arguments(string method, string receivers)
    {
        IEnumerable<MemberInfo> found = CallReceivers.In(typeof(Lists).GetMethod(method)!, static called => called.Name == "Add");

        Assert.Equal(receivers, string.Join(' ', found.Select(static receiver => receiver.Name)));
    }

    /// <summary>The states of such a class must open, although a method that never runs needs more than is deployed.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void A_call_whose_parameter_is_of_a_missing_assembly_hides_no_other()
    {
        byte[] missing = Compile("Missing", "public class Logger;");
        byte[] deployed = Compile(
            "Deployed",
            """
            public class State
            {
                private System.Collections.Generic.List<int> _one = [];
                public static void Log(Logger logger) { }
                public void Dump() { Log(null); _one.Add(1); }
            }
            """,
            MetadataReference.CreateFromImage(missing));

        MethodInfo dump = Assembly.Load(deployed).GetType("State")!.GetMethod("Dump")!;

        Assert.Equal("_one", Assert.Single(CallReceivers.In(dump, static called => called.Name == "Add")).Name);
    }

    private static byte[] Compile(string name, string source, params MetadataReference[] references)
    {
        using MemoryStream image = new();
        CSharpCompilation compilation = CSharpCompilation.Create(
            name,
            [CSharpSyntaxTree.ParseText(source)],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location), .. references],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        Assert.True(compilation.Emit(image).Success);
        return image.ToArray();
    }

    private sealed class Lists
    {
        private readonly List<int> _one = [];
        private readonly Dictionary<int, IList<int>> _rows = [];
        private List<int>? _later;

        private List<int> Other { get; } = [];

        public void OnField() => _one.Add(1);

        public void OnGetter() => Other.Add(_one.Count);

        public void WithCalls() => _one.Add(Math.Max(Other.Count, Other[0] + 1));

        public void WithNewArray() => _rows.Add(_one.Count, new[] { Other.Count, 2 });

        public void OnItem() => _rows[_one.Count].Add(Other.Count);

        public void Twice()
        {
            _one.Add(1);
            Other.Add(2);
        }

        public void OnParameter(List<int> list) => list.Add(_one.Count);

        public void WithBranch() => _one.Add(Other.Count > 0 ? Other.Count : _one.Count);

        public void WithLambda() => _one.Add(Other.Find(static number => number > 0));

        public void IfNotNull() => _later?.Add(Other.Count);

        public void OnCreated() => (_later ??= []).Add(Other.Count);

        public void InHandler()
        {
            try
            {
                Other.RemoveAt(0);
            }
            catch (ArgumentException failure)
            {
                _one.Add(failure.HResult);
            }
        }
    }
}
