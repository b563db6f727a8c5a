using System.Net.Sockets;
using Orleans.Storage;

namespace RaftOrleans.Testing;

/// <summary>What an exception of a user's work or check says. The package knows no test framework, and not Orleans' transactions.</summary>
internal static class CallFailures
{
    public static bool IsAssertion(Exception failure) => Has(failure, static type =>
        type.Name.Contains("Assert", StringComparison.Ordinal) || type.Name == "XunitException");

    /// <summary>The call has lost against another one, and has changed nothing.</summary>
    public static bool IsConflict(Exception failure) =>
        failure is InconsistentStateException || Has(failure, static type => type.Name == "OrleansTransactionAbortedException");

    /// <summary>Whether a fault has caused it. The application may have wrapped that cause in an exception of its own.</summary>
    public static bool IsOfFault(Exception failure) => failure switch
    {
        _ when IsConflict(failure) => false,
        AggregateException all => all.InnerExceptions.Any(IsOfFault),
        OrleansException or TimeoutException or OperationCanceledException or OutcomeUnknownException or ObjectDisposedException => true,
        IOException or SocketException or HttpRequestException => true,
        LabException { Reason: LabFailure.Unavailable or LabFailure.TimedOut } => true,
        _ => failure.InnerException is { } cause && IsOfFault(cause),
    };

    private static bool Has(Exception failure, Func<Type, bool> isMeant)
    {
        Type? type = failure.GetType();
        while (type is not null && !isMeant(type))
        {
            type = type.BaseType;
        }

        return type is not null;
    }
}
