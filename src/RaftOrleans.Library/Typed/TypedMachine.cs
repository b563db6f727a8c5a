using System.Runtime.CompilerServices;

namespace RaftOrleans;

/// <summary>Makes state machines of classes with handlers (<see cref="IApply{TCommand, TResult}"/>, <see cref="IAnswer{TQuery, TResult}"/>).</summary>
public static class TypedMachine
{
    /// <summary>The state machine of a class, with the words for <c>raft call</c>, <c>raft ask</c> and <c>raft state</c>.</summary>
    /// <exception cref="InvalidOperationException">The class cannot be replicated; the message gives each reason with its remedy.</exception>
    public static StateMachineDefinition Define<TState>()
        where TState : class, new() =>
        TypedModel<TState>.Instance is { Errors.Count: > 0 } refused
            ? throw new InvalidOperationException($"{typeof(TState).Name} cannot be the state of a group: {Diagnostic.All(refused.Errors.Distinct())}")
            : TypedModel<TState>.Instance.Definition;

    /// <summary>Checks in a unit test that a group which has run the earlier builds will accept this one.</summary>
    /// <remarks>The file has the names and types of the state and its commands. An allowed change is written into it, so commit it with the code.</remarks>
    /// <param name="file">The file, relative to the source of the caller; by default the name of the state with <c>.contract.json</c>.</param>
    /// <param name="sourceFile">The compiler fills it in.</param>
    /// <exception cref="InvalidOperationException">
    /// A group would refuse the build, and the message gives each change with its remedy; or the file was missing, and has been written.
    /// </exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public static void CheckContract<TState>(string? file = null, [CallerFilePath] string sourceFile = "")
        where TState : class, new()
    {
        string name = Define<TState>().Name;
        ContractFile.Check(TypedModel<TState>.Instance.Contract, ContractFile.Locate(file ?? $"{name}.contract.json", sourceFile));
    }
}
