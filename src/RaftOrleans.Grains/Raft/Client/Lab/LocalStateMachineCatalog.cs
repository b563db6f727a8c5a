using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Compares a command of this build with the contract of a typed group.</summary>
/// <param name="RequireReadableAsync">Throws a <see cref="RaftCommandException"/> if a node would misread the command.</param>
internal sealed record TypedCommandCheck(
    string Group, string Machine, Func<IServiceProvider, ReadOnlyMemory<byte>, CancellationToken, Task> RequireReadableAsync);

/// <summary>The catalog of this process. A silo whose build a group has refused makes only commands that this group can read.</summary>
internal sealed class LocalStateMachineCatalog(StateMachineRegistry registry, IServiceProvider services) : IStateMachineCatalog
{
    private readonly StateMachineCatalog _own = new(registry);

    public Task<IReadOnlyList<StateMachineDescription>> ListAsync(CancellationToken cancellation = default) => _own.ListAsync(cancellation);

    public async Task<ReadOnlyMemory<byte>> EncodeCommandAsync(
        string machine, IReadOnlyList<string> words, CancellationToken cancellation = default)
    {
        ReadOnlyMemory<byte> command = await _own.EncodeCommandAsync(machine, words, cancellation);
        if (FindRefusingGroup(machine) is { } check)
        {
            try
            {
                await check.RequireReadableAsync(services, command, cancellation);
            }
            catch (Exception failure) when (failure is RaftCommandException or TimeoutException)
            {
                throw new LabException(failure is TimeoutException ? LabFailure.TimedOut : LabFailure.Conflict, failure.Message, failure);
            }
        }

        return command;
    }

    public Task<ReadOnlyMemory<byte>> EncodeQueryAsync(
        string machine, IReadOnlyList<string> words, CancellationToken cancellation = default) =>
        _own.EncodeQueryAsync(machine, words, cancellation);

    public Task<StateMachineResult> ReadResultAsync(
        string machine, ReadOnlyMemory<byte> result, CancellationToken cancellation = default) =>
        _own.ReadResultAsync(machine, result, cancellation);

    private TypedCommandCheck? FindRefusingGroup(string machine) => (
        from node in services.GetService<SiloNodes>()?.All ?? []
        where node.Status.Trouble.Stop == NodeStop.NewerVersion
        from check in services.GetServices<TypedCommandCheck>()
        where check.Group == node.Group && check.Machine == machine
        select check).FirstOrDefault();
}
