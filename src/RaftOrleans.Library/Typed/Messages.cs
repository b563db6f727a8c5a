using System.Reflection;

namespace RaftOrleans;

/// <summary>A message that changes the state of a group. The state handles it with <see cref="IApply{TCommand, TResult}"/>.</summary>
/// <remarks>
/// Logs hold commands as JSON under the name of their type. To rename a type, give it the old name by Orleans' <c>[Alias]</c>. New properties
/// get their defaults when an older command is read; removed ones are declared by <see cref="RemovedPropertiesAttribute"/>.
/// </remarks>
/// <typeparam name="TResult">What the sender gets back.</typeparam>
public interface ICommand<TResult>;

/// <summary>A message that asks for a part of the state. The state answers it with <see cref="IAnswer{TQuery, TResult}"/>.</summary>
/// <typeparam name="TResult">The answer.</typeparam>
public interface IQuery<TResult>;

/// <summary>The handler of a command, in the class that is the state of a group.</summary>
/// <remarks>
/// Every node calls it for every command in the same order, so it must be deterministic: no clock, no randomness, no input or output. An
/// exception is an answer, which the sender gets as a <see cref="RaftCommandException"/>.
/// </remarks>
public interface IApply<TCommand, TResult>
    where TCommand : ICommand<TResult>
{
    /// <summary>Applies a committed command.</summary>
    /// <param name="index">The command's place in the log. It rises with every command, so it can serve as a number or as a clock.</param>
    TResult Apply(TCommand command, long index);
}

/// <summary>The handler of a query, in the class that is the state of a group.</summary>
public interface IAnswer<TQuery, TResult>
    where TQuery : IQuery<TResult>
{
    /// <summary>Answers a query. It must not change the state, because only one node answers.</summary>
    TResult Answer(TQuery query);
}

/// <summary>Names properties that an earlier version of a class had, and whose stored values may be dropped.</summary>
/// <remarks>
/// Without it, a group refuses the build. On the state, it also names the commands, values of enums, derived types and constants that are gone.
/// Those cannot be dropped: a node stops if its log or its snapshot still holds one.
/// </remarks>
/// <param name="names">The names that they had in C# or in JSON.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RemovedPropertiesAttribute(params string[] names) : Attribute
{
    /// <summary>The names of the properties.</summary>
    public IReadOnlyList<string> Names { get; } = names;

    /// <summary>The names on a type and its base classes, in the form in which they are compared.</summary>
    internal static string[] NamesOf(Type type) =>
    [
        .. type.GetCustomAttributes<RemovedPropertiesAttribute>(inherit: true).SelectMany(static one => one.Names).Select(static name => name.TrimStart('_'))
            .Distinct().Order(StringComparer.Ordinal),
    ];
}
