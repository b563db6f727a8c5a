using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>Compiles generated states, together with the types that they share.</summary>
internal static class GeneratedAssembly
{
    public const string Namespace = "GeneratedStates";

    private const string Shared = $$"""
        global using System;
        global using System.Collections.Concurrent;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Collections.ObjectModel;
        global using System.Linq;
        global using System.Numerics;
        global using System.Runtime.Serialization;
        global using Newtonsoft.Json;
        global using Newtonsoft.Json.Converters;
        global using Newtonsoft.Json.Linq;
        global using Grid = int[,];
        global using Orleans;
        global using RaftOrleans.Grains.Tests.StateFormats;

        namespace {{Namespace}};

        public enum Color { Red, Green, Blue }

        public interface IPart : IDescribed;

        public abstract class Part;

        public sealed record Point(int X, int Y) : IComparable<Point>
        {
            public int CompareTo(Point other) => (X, Y).CompareTo((other.X, other.Y));
        }

        public sealed class Box<T> : IDescribed
        {
            public T Value { get; set; }
            public void Describe(Description to) => to.Member("Value", new object[] { Value });
        }

        public sealed class Shelf<T> : Collection<T>
        {
            public static Shelf<T> Of(T[] items) { Shelf<T> made = new(); Array.ForEach(items, made.Add); return made; }
        }

        public sealed class ByLength : IEqualityComparer<string>, IComparer<string>
        {
            public bool Equals(string one, string other) => one.Length == other.Length;
            public int GetHashCode(string text) => text.Length;
            public int Compare(string one, string other) => one.Length - other.Length;
        }

        public sealed class Direction(int sign) : IComparer<string>
        {
            public int Compare(string one, string other) => sign * string.CompareOrdinal(one, other);
        }

        [JsonConverter(typeof(MoneyConverter))]
        public sealed class Money
        {
            private long _cents;
            public static Money Of(long cents) => new() { _cents = cents };
            public override string ToString() => $"{_cents} ct";
        }

        public sealed class MoneyConverter : JsonConverter<Money>
        {
            public override void WriteJson(JsonWriter writer, Money value, JsonSerializer json) => writer.WriteValue(value.ToString());
            public override Money ReadJson(JsonReader reader, Type type, Money old, bool hasOld, JsonSerializer json) =>
                reader.Value is string text ? Money.Of(long.Parse(text[..^3])) : null;
        }

        public struct Code
        {
            private int _number;
            public static Code Of(int number) => new() { _number = number };
            public override string ToString() => $"#{_number}";
        }

        public sealed class CodeConverter : JsonConverter<Code>
        {
            public override void WriteJson(JsonWriter writer, Code value, JsonSerializer json) => writer.WriteValue(value.ToString());
            public override Code ReadJson(JsonReader reader, Type type, Code old, bool hasOld, JsonSerializer json) =>
                Code.Of(int.Parse(((string)reader.Value)[1..]));
        }

        public static class Ids
        {
            public static int Last;
            public static Guid Next() => new(++Last, 0, 0, new byte[8]);
        }

        public static class Views
        {
            public static bool Follows<T>(IReadOnlyList<T> view, List<T> list)
            {
                list.Add(default);
                bool follows = view.Count == list.Count;
                list.RemoveAt(list.Count - 1);
                return follows;
            }
        }
        """;

    private static readonly string[] Libraries =
        ["System.", "netstandard.", "Newtonsoft.", "Orleans.Serialization.Abstractions.", "RaftOrleans.Grains.Tests."];

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Append(typeof(Description).Assembly.Location).Distinct(StringComparer.Ordinal)
            .Where(static path => Libraries.Any(start => Path.GetFileName(path).StartsWith(start, StringComparison.Ordinal)))
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    public static Assembly Load(IEnumerable<GeneratedState> states, OptimizationLevel level)
    {
        CSharpCompilation compilation = CSharpCompilation.Create(
            $"{Namespace}{Guid.NewGuid():N}",
            states.Select(static state => state.Source).Prepend(Shared).Select(static source => CSharpSyntaxTree.ParseText(source)),
            References,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary,
                optimizationLevel: level, warningLevel: 0, concurrentBuild: false));
        using MemoryStream image = new();
        EmitResult result = compilation.Emit(image);
        IEnumerable<Microsoft.CodeAnalysis.Diagnostic> errors = result.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error);
        Assert.True(result.Success, string.Join('\n', errors.Take(10).Select(static error => $"{error}\n{LineOf(error.Location)}")));
        image.Position = 0;
        return AssemblyLoadContext.Default.LoadFromStream(image);

        static string LineOf(Location place) => $"{place.SourceTree?.GetText().Lines[place.GetLineSpan().StartLinePosition.Line]}";
    }
}
