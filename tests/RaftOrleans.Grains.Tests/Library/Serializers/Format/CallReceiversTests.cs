using System.Reflection;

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
    [InlineData(nameof(Lists.OnParameter), "")]
    [InlineData(nameof(Lists.WithBranch), "")]
    public void A_call_belongs_to_the_member_below_its_arguments(string method, string receivers)
    {
        IEnumerable<MemberInfo> found = CallReceivers.In(typeof(Lists).GetMethod(method)!, static called => called.Name == "Add");

        Assert.Equal(receivers, string.Join(' ', found.Select(static receiver => receiver.Name)));
    }

    private sealed class Lists
    {
        private readonly List<int> _one = [];
        private readonly Dictionary<int, IList<int>> _rows = [];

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
    }
}
