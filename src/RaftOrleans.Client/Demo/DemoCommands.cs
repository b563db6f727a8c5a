using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>The guided tour: <c>demo</c>.</summary>
internal sealed class DemoCommands(DemoOptions options) : ICommandGroup
{
    public DemoCommands()
        : this(new DemoOptions())
    {
    }

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("demo", "A guided tour: crash the leader, split the network, heal it, check that no acknowledged write is lost"),
                DemoAsync);
    }

    private async Task<int> DemoAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        var tour = new DemoTour(connection, new DemoNarrator(run.Narration), run.Time, options);
        try
        {
            await tour.RunAsync(cancellation);
            run.Narration.Line();
            run.Narration.Line("Nothing was lost. The keys stay: raft state; what happened in detail: raft events");
            return ExitCode.Done;
        }
        catch (Exception failure) when (failure is CommandException or OperationCanceledException)
        {
            tour.Facts.Failure = failure switch
            {
                OperationCanceledException => "interrupted",
                CommandException { Advice: { } advice } and not RequestException => $"{failure.Message}: {advice}",
                _ => failure.Message,
            };
            throw;
        }
        finally
        {
            if (run.Json)
            {
                run.Terminal.Json(tour.Facts);
            }
        }
    }
}
