using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>One version of an application. Its class <c>Shelf</c> is the state, shows itself by <c>ToString</c>, and may have <c>static object Sample()</c>.</summary>
internal abstract class Build
{
    private const string Prelude = """
        global using System;
        global using System.Collections.Generic;
        global using System.Collections.Immutable;
        global using System.Linq;
        global using System.Runtime.Serialization;
        global using System.Text.Json.Serialization;
        global using Orleans;
        global using RaftOrleans;

        namespace Orleans { public sealed class AliasAttribute(string alias) : Attribute; }

        public static class Text
        {
            public static string Of(object value) => value switch
            {
                null => "null",
                string text => $"'{text}'",
                Enum choice => $"<{choice}>",
                IFormattable number => number.ToString(null, System.Globalization.CultureInfo.InvariantCulture),
                System.Collections.IEnumerable all => $"[{string.Join(',', all.Cast<object>().Select(Of))}]",
                _ => value.ToString(),
            };
        }
        """;

    public abstract StoredContract Contract { get; }

    public abstract StateMachineDefinition Definition { get; }

    /// <summary>Compiles versions into one assembly, each into a namespace of its own.</summary>
    public static Build[] Compile(IReadOnlyList<string> sources, OptimizationLevel level = OptimizationLevel.Release)
    {
        string[] libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        string[] needed = ["System.Private.CoreLib", "System.Runtime", "System.Collections", "System.Collections.Immutable", "System.Linq", "System.Memory",
            "System.Runtime.Serialization.Primitives", "System.Text.Json", "RaftOrleans.Abstractions", "RaftOrleans.Library"];
        CSharpCompilation compilation = CSharpCompilation.Create(
            $"Versions{Guid.NewGuid():N}",
            sources.Select(static (source, at) => $"namespace V{at} {{ {source} }}").Append(Prelude).Select(static text => CSharpSyntaxTree.ParseText(text)),
            libraries.Where(path => needed.Contains(Path.GetFileNameWithoutExtension(path))).Select(static path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: level));
        using MemoryStream image = new();
        EmitResult result = compilation.Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error).Take(3).Select(static one => $"{one}\n{one.Location.SourceTree}")));
        Assembly assembly = Assembly.Load(image.ToArray());
        return [.. sources.Select((_, at) => (Build)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(assembly.GetType($"V{at}.Shelf", throwOnError: true)!))!)];
    }

    public abstract IStateMachine Create(ContractRules rules);

    public abstract ReadOnlyMemory<byte> Sample();

    public abstract string Show(IStateMachine machine);

    /// <summary>Runs the line of a user's unit test.</summary>
    public abstract void CheckContract(string file);

    private sealed class Typed<TState> : Build
        where TState : class, new()
    {
        public override StateMachineDefinition Definition { get; } = TypedMachine.Define<TState>();

        public override StoredContract Contract => TypedModel<TState>.Instance.Contract;

        public override IStateMachine Create(ContractRules rules) => new TypedMachine<TState> { Rules = rules };

        public override ReadOnlyMemory<byte> Sample() => TypedModel<TState>.Instance.Encode(typeof(TState).GetMethod("Sample")!.Invoke(null, null)!);

        public override string Show(IStateMachine machine) => ((TypedMachine<TState>)machine).State.ToString()!;

        public override void CheckContract(string file) => TypedMachine.CheckContract<TState>(file);
    }
}
