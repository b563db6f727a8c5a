namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary>The moment at which a call of an operation arrives or is answered, for the first or a later time.</summary>
internal sealed record Step(string Name, int Repetition);

/// <summary>Notes the steps that an operation takes on all silos, and interrupts it at one.</summary>
internal sealed class OperationSteps
{
    /// <summary>The calls that change something, or carry data. Questions for a status would only add equal moments.</summary>
    private static readonly string[] Methods =
    [
        "Create", "Start", "Delete", "Close", "DropNode", "WipeToReplace", "Wipe", "Renew", "Restart", "Mark", "Repair", "RepairSeat",
        "BeginRestore", "ReleaseEarlier", "FinishUpgrade",
    ];

    private readonly List<Step> _taken = [];
    private (Step Step, Action<int> Interrupt)? _planned;

    public Step[] Taken
    {
        get
        {
            lock (_taken)
            {
                return [.. _taken];
            }
        }
    }

    /// <summary>Starts to count. The interruption gets the silo that takes the step.</summary>
    public void Begin(Step? step, Action<int> interrupt)
    {
        lock (_taken)
        {
            _taken.Clear();
            _planned = step is null ? null : (step, interrupt);
        }
    }

    public async Task FilterAsync(int silo, IIncomingGrainCallContext call)
    {
        Type face = call.InterfaceMethod.DeclaringType!;
        if (face != typeof(IBackupGrain) && (face.Assembly != typeof(IBackupGrain).Assembly || !Methods.Contains(call.MethodName)))
        {
            await call.Invoke();
            return;
        }

        Take(silo, $"before {face.Name}.{call.MethodName}");
        await call.Invoke();
        Take(silo, $"after {face.Name}.{call.MethodName}");
    }

    /// <exception cref="OperationCanceledException">It is the planned step.</exception>
    public void Take(int silo, string name)
    {
        Action<int> interrupt;
        lock (_taken)
        {
            _taken.Add(new Step(name, _taken.Count(step => step.Name == name)));
            if (_taken[^1] != _planned?.Step)
            {
                return;
            }

            interrupt = _planned.Value.Interrupt;
        }

        interrupt(silo);
        throw new OperationCanceledException($"interrupted {name}");
    }
}

/// <summary>An import makes no grain calls, so each piece that it reads counts as a step.</summary>
internal sealed class SteppedFile(byte[] content, OperationSteps steps) : MemoryStream(content)
{
    private const int PieceBytes = 1_000;

    private int _passes;

    public override int Read(byte[] buffer, int offset, int count)
    {
        _passes += Position == 0 ? 1 : 0;
        steps.Take(silo: 1, $"in pass {_passes} over the file");
        return base.Read(buffer, offset, Math.Min(count, PieceBytes));
    }
}
