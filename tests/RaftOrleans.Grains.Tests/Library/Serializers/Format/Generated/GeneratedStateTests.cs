using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Storage;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>Generated state classes go through the default format, and through Orleans' JSON serializer for comparison.</summary>
[Tier(Tier.Long)]
public sealed partial class GeneratedStateTests(ITestOutputHelper output)
{
    [Fact]
    public void Each_state_reads_back_equal_or_its_write_fails_and_names_a_member()
    {
        // The format reads the code of getters, which differs between the two levels.
        Outcome[] all =
        [
            .. LongTests.Seeds(600, 3_000).GroupBy(static seed => seed % 2 == 0 ? OptimizationLevel.Release : OptimizationLevel.Debug)
                .SelectMany(static seeds => Run([.. seeds.Select(static seed => new StateGenerator(seed).Generate())], seeds.Key)),
        ];
        Outcome[] refused = Array.FindAll(all, static one => one.Ours.Refusal is not null);
        int spoiled = all.Count(static one => one.Orleans.Damage is not null);
        int kept = all.Count(static one => one.Orleans.IsKept);
        output.WriteLine($"{all.Length} states; Orleans' JSON keeps {kept}, spoils {spoiled} and refuses {all.Length - kept - spoiled}");
        output.WriteLine($"the default format refuses {refused.Length} ({100.0 * refused.Length / all.Length:F1} %):");
        foreach ((string shape, int count) in refused.CountBy(static one => one.Cause ?? "unexpected")
            .OrderByDescending(static one => one.Value))
        {
            output.WriteLine($"{count,5} {shape}");
        }

        string[] faults = [.. all.OrderBy(static one => one.State.Source.Length).Select(FindFault).OfType<string>()];
        Assert.True(faults.Length == 0, $"{faults.Length} states fail, the shortest first:\n\n{string.Join("\n\n", faults.Take(60))}");
        Assert.Empty(StateGenerator.AllShapes.Except(all.SelectMany(static one => one.State.Shapes), StringComparer.Ordinal));

        // The oracle finds the holes of Orleans' JSON, and does not reject everything.
        Assert.InRange(spoiled, all.Length * 0.5, all.Length * 0.9);
    }

    [GeneratedRegex(@"because of its member '(?:[^'\d]|(?<number>(?>\d+)))+'")]
    private static partial Regex MemberPath();

    private static Outcome[] Run(GeneratedState[] states, OptimizationLevel level)
    {
        Assembly assembly = GeneratedAssembly.Load(states, level);
        JsonConverter converter = (JsonConverter)assembly.CreateInstance($"{GeneratedAssembly.Namespace}.CodeConverter")!;
        string[] allowed = [.. assembly.GetTypes().Append(typeof(JObject)).Select(static type => type.FullName!)];
        using ApplicationBuild build = new("none", more: services => services
            .Configure<TypeManifestOptions>(types => types.AllowedTypes.UnionWith(allowed))
            .Configure<OrleansJsonSerializerOptions>(json => json.JsonSerializerSettings.Converters.Add(converter)));
        StateSerializer ours = build.Open();
        JsonGrainStorageSerializer orleans = new(build.Services.GetRequiredService<OrleansJsonSerializer>());

        // Orleans' JSON comes second, because it changes static instances.
        return Array.ConvertAll(states, state =>
        {
            Outcome outcome = new(state, RoundTrip.Run(ours, assembly, state), RoundTrip.Run(orleans, assembly, state));
            return outcome is { Orleans.IsKept: true, Ours.Refusal: not null, NamedMembers: [.., int refused], MayBeInitial: false }
                ? outcome with { IsStoredByOrleans = !RoundTrip.Run(new Spoiling(orleans, refused), assembly, state).IsKept }
                : outcome;
        });
    }

    private static string? FindFault(Outcome outcome)
    {
        string? fault = outcome switch
        {
            { Ours.Damage: { } damage } => damage,
            { Ours.Refusal: null } => null,
            { NamedMembers: [] } => $"the refusal names no member: {outcome.Ours.Refusal}",
            { IsStoredByOrleans: true } => $"Orleans' JSON stores it, but {outcome.Ours.Refusal}",
            { Cause: null } => $"the format should store the member: {outcome.Ours.Refusal}",
            _ => null,
        };
        return fault is null ? null : $"{fault}\n{outcome.State.Source}";
    }

    private sealed record Outcome(GeneratedState State, RoundTrip Ours, RoundTrip Orleans)
    {
        /// <summary>The numbers of the generated members in the path that the refusal names.</summary>
        public int[] NamedMembers =>
        [
            .. MemberPath().Match(Ours.Refusal!).Groups["number"].Captures
                .Select(static number => int.Parse(number.Value, CultureInfo.InvariantCulture)).Where(State.Members.ContainsKey),
        ];

        public string? Cause => Enumerable.Reverse(NamedMembers).SelectMany(number => State.Members[number])
            .FirstOrDefault(StateGenerator.RefusableShapes.Contains);

        /// <summary>Orleans' JSON can make neither a query nor private data, but keeps what an owner's initializer has made.</summary>
        public bool MayBeInitial => Cause == ValueShape.QueryAsObject
            || (NamedMembers.Length > 1 && Cause?.StartsWith("private", StringComparison.Ordinal) == true);

        /// <summary>A member that comes back even from wrong bytes is not stored. A new instance has that value by chance.</summary>
        public bool IsStoredByOrleans { get; init; }
    }

    /// <summary>Writes a wrong value for the members of one number.</summary>
    private sealed class Spoiling(IGrainStorageSerializer json, int number) : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => new(Regex.Replace(
            json.Serialize(input).ToString(), $"[a-z]{number}\":", "$&[[{}]],\"Unknown\":", RegexOptions.None, Timeout.InfiniteTimeSpan));

        public T? Deserialize<T>(BinaryData input) => json.Deserialize<T>(input);
    }
}
