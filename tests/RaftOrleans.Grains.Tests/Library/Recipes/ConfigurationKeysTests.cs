using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Recipes;

/// <summary>The shared configuration treats keys as <c>IConfiguration</c> does.</summary>
[Collection(nameof(OneSilo))]
[Tier(Tier.Gate)]
public sealed class ConfigurationKeysTests(OneSilo silo)
{
    /// <summary>A step sets a key (<c>key=json</c>), removes it (<c>-key</c>), or stores it as the console and earlier versions do (<c>!key=json</c>).</summary>
    private static readonly (string Steps, string Values)[] Cases =
    [
        ("a:b=1 A:B=2", "a:b=2"),
        ("A:B=1 a:b=2", "a:b=2"),
        ("A:B=1 A={'b':2}", "a:b=2"),
        ("a={'b':1,'c':1} A:B=2", "a:b=2 a:c=1"),
        ("A:B=1 A={'c':2}", "a:b=1 a:c=2"),
        ("A={'b':1} a={'c':2}", "a:c=2"),
        ("A:B=1 A={'b':2} A={'c':3}", "a:c=3"),
        ("A=[1,2,3] A=[4]", "a:0=4"),
        ("A={'l':[1,2,3],'m':0} A:L=[4]", "a:l:0=4 a:m=0"),
        ("A:2=3 A=[]", ""),
        ("A=[1,2,3] -A:1", "a:0=1 a:2=3"),
        ("A=1 A:B=2 AB=3 a:c={'d':4} -a", "ab=3"),
        ("A={'b':{'x':1},'c':2} -a:B A:B={'y':3}", "a:b:y=3 a:c=2"),
        ("A={'b':1} A:B=null", "a:b=null"),
        ("A:B=1 A=null", "a=null a:b=1"),
        ("!a:b=1 !A:B=2 !A={'b':3,'c':true}", "a:b=1 a:c=true"),
        ("!a:b=1 !A:B=2 !A={'b':3,'c':true} -A:b", "a:c=true"),
        ("A={'b':1} !A:B=2", "a:b=2"),
    ];

    [Fact]
    public async Task The_last_write_of_a_key_wins()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1);
        GroupClient client = TestGroup.ClientOf(group.Lab);
        RaftConfiguration shared = new(client);
        foreach ((string steps, string values) in Cases)
        {
            foreach (string step in steps.Replace('\'', '"').Split(' '))
            {
                await (step.Split('=') switch
                {
                    [['!', .. string key], string json] => client.SendAsync(KeyValueCommand.Set(key, json), default),
                    [string key, string json] => shared.SetAsync(key, System.Text.Json.JsonElement.Parse(json)),
                    _ => RemoveAsync(step[1..]),
                });
            }

            Assert.Equal((steps, values), (steps, await ValuesAsync(group)), EqualityComparer<(string, string)>.Create(
                static (one, other) => one.Item2.Equals(other.Item2, StringComparison.OrdinalIgnoreCase)));
            await Task.WhenAll(shared.RemoveAsync("a"), shared.RemoveAsync("ab"));
            Assert.False(await shared.RemoveAsync("A"));
        }

        async Task RemoveAsync(string key) => Assert.True(await shared.RemoveAsync(key));
    }

    [Fact]
    public async Task Writers_that_change_one_object_at_the_same_time_lose_nothing()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1);
        RaftConfiguration shared = new(TestGroup.ClientOf(group.Lab));
        await shared.SetAsync("A", new int[10]);

        await Task.WhenAll(Enumerable.Range(0, 10).Select(index => index < 8 ? shared.RemoveAsync($"a:{index}") : shared.SetAsync($"A:{index}", index)));

        Assert.Equal("A:8=8 A:9=9", await ValuesAsync(group));
    }

    [Fact]
    public async Task An_object_gets_the_keys_that_the_binder_reads_also_as_its_base_class()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1);

        await new RaftConfiguration(TestGroup.ClientOf(group.Lab)).SetAsync<Rule>("A", new AgeRule(9));

        Assert.Equal("A:MaxAge=9 A:max_age=9", await ValuesAsync(group));
    }

    private static async Task<string> ValuesAsync(TestGroup group) => string.Join(
        ' ',
        (await ConfigurationEntries.ReadAsync(query => group.Lab.ReadAsync(query))).ToValues()
            .OrderBy(static value => value.Key, StringComparer.OrdinalIgnoreCase).Select(static value => $"{value.Key}={value.Value ?? "null"}"));

    private abstract record Rule;

    private sealed record AgeRule([property: System.Text.Json.Serialization.JsonPropertyName("max_age")] int MaxAge) : Rule;
}
