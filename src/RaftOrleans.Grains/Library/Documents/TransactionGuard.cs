using System.Reflection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Invocation;

namespace RaftOrleans.Grains;

/// <summary>Checks the two answers that Orleans' transactions give from memory, where no ETag protects them.</summary>
/// <remarks>
/// A manager that does not know a transaction tells the participant to abort, and a participant that does not know it reports its commit.
/// Either splits the transaction if another activation has it, or if its commit request is still on the way.
/// </remarks>
internal sealed class TransactionGuard(IOptions<SiloMessagingOptions> messaging, [Clock] TimeProvider time) : IIncomingGrainCallFilter
{
    private const string Commit = "PrepareAndCommit";
    private const string Question = "Ping";
    private const string Confirmation = "Confirm";

    // The library does not depend on the package of these interfaces.
    private static readonly Type? Manager = Find("ITransactionManagerExtension");
    private static readonly Type? Participant = Find("ITransactionalResourceExtension");
    private static readonly MethodInfo? Abort = Participant?.GetMethod("Abort", [typeof(string), typeof(Guid)]);
    private static readonly Type? Status = Type.GetType("Orleans.Transactions.TransactionalStatus, Orleans.Transactions");
    private static readonly object? Aborted = Status?.GetField("BrokenLock")?.GetValue(null);

    /// <summary>An application without that package gets no filter.</summary>
    public static bool IsNeeded => Manager is not null;

    /// <summary>False if the application has a package whose methods this filter would not recognize.</summary>
    public static bool KnowsProtocol => (Status is null && Manager is null)
        || (Has(Manager, Commit) && Has(Manager, Question) && Has(Participant, Confirmation) && Abort is not null && Aborted is not null);

    public Task Invoke(IIncomingGrainCallContext context)
    {
        Type? called = context.InterfaceMethod?.DeclaringType;
        if (called is null || (called != Manager && called != Participant)
            || context.Request.GetArgument(0) is not string stateName || context.Request.GetArgument(1) is not Guid transaction
            || HeldRecord.Find(context.TargetContext, stateName) is not { } record)
        {
            return context.Invoke();
        }

        Task call = context.MethodName switch
        {
            Commit => CommitAsync(context, record, transaction),
            Question => AnswerAsync(context, record, transaction),
            Confirmation => ConfirmAsync(context, record),
            _ => context.Invoke(),
        };

        // A deactivation waits for running calls, and lets none in that these wait for. So a call must end when its caller has given up.
        call.Ignore();
        return messaging.Value.ResponseTimeout is { Days: 0 } timeout ? call.WaitAsync(timeout, time) : call;
    }

    private static Type? Find(string type) => Type.GetType($"Orleans.Transactions.Abstractions.{type}, Orleans.Transactions");

    private static bool Has(Type? type, string name) => type?.GetMethods().Any(method => method.Name == name
        && method.GetParameters() is [{ ParameterType.Name: nameof(String) }, { ParameterType.Name: nameof(Guid) }, _, ..]) == true;

    private static async Task CommitAsync(IIncomingGrainCallContext call, HeldRecord record, Guid transaction)
    {
        if (record.Asked.Remove(transaction))
        {
            // The manager never sees the request, so it cannot commit. The abort only frees its lock before the timeout does.
            object self = call.TargetContext.GrainReference.AsReference(Participant!);
            await (Task)Abort!.Invoke(self, [call.Request.GetArgument(0), transaction])!;
            call.Result = Aborted ?? throw new NotSupportedException("this version of Orleans has no known status for an aborted commit");
            return;
        }

        record.Committing.Add(transaction);
        try
        {
            await call.Invoke();
        }
        finally
        {
            record.Committing.Remove(transaction);
        }
    }

    private static async Task AnswerAsync(IIncomingGrainCallContext call, HeldRecord record, Guid transaction)
    {
        if (record.Committing.Contains(transaction))
        {
            // The participant hears the outcome when it is decided, or asks again.
            call.Response = Response.Completed;
            return;
        }

        record.Asked.Add(transaction);
        await record.RequireOwnAsync();
        await call.Invoke();
    }

    private static async Task ConfirmAsync(IIncomingGrainCallContext call, HeldRecord record)
    {
        Task<long?> earlier = record.LastWrite;
        await call.Invoke();

        // A participant that knows the transaction writes, so the usual confirmation needs no read.
        if (record.LastWrite == earlier || await record.LastWrite is null)
        {
            await record.RequireOwnAsync();
        }
    }
}
