namespace RaftOrleans.Simulation.Tests;

internal sealed class ProgressLines : List<string>, IProgress<string>
{
    public void Report(string value) => Add(value);
}
