using System.Runtime.InteropServices;

using RaftOrleans.Client;

// The first interrupt cancels the command, which then tidies up; the second ends the program at once. Programs such as timeout send a signal
// twice in a row, which counts as one.
const int sameInterrupt = 500;
CancellationTokenSource? running = null;
long interruptedAt = 0;
void OnSignal(PosixSignalContext context)
{
    CancellationTokenSource? source = Volatile.Read(ref running);
    long now = Environment.TickCount64;
    long first = Interlocked.CompareExchange(ref interruptedAt, now, 0);
    if (source is null || (first != 0 && now - first > sameInterrupt))
    {
        return;
    }

    context.Cancel = true;
    try
    {
        source.Cancel();
    }
    catch (ObjectDisposedException)
    {
        // It ended in this moment.
    }
}

using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);

var host = new ConsoleHost
{
    Out = Console.Out,
    Error = Console.Error,
    OutputClosed = OutputPipe.Watch(),
    Variable = Environment.GetEnvironmentVariable,
    OutputIsTerminal = !Console.IsOutputRedirected,
    ErrorIsTerminal = !Console.IsErrorRedirected,
    In = Console.IsInputRedirected ? Script.Decode(Console.OpenStandardInput()) : Console.In,
    Keyboard = Console.IsInputRedirected ? null : new TerminalKeyboard(),
    Width = () => Console.WindowWidth,
    OnInterrupt = source =>
    {
        Volatile.Write(ref running, source);
        Interlocked.Exchange(ref interruptedAt, 0);
    },
};
return await RaftProgram.RunAsync(args, host);
