namespace RaftOrleans.Silo;

/// <summary>The exit codes of the program. Scripts rely on the numbers.</summary>
internal static class SiloExitCode
{
    public const int Failed = 1;

    /// <summary>The settings or the command line are wrong.</summary>
    public const int WrongUsage = 2;

    public const int AddressInUse = 4;
}

/// <summary>A failure with an exit code of its own. Its message tells users what to change.</summary>
internal abstract class HostException(int exitCode, string message) : Exception(message)
{
    public int ExitCode => exitCode;
}

/// <summary>The settings or the command line are wrong.</summary>
/// <param name="errors">All that is wrong, a line each.</param>
internal sealed class SettingsException(params IReadOnlyList<string> errors)
    : HostException(SiloExitCode.WrongUsage, string.Join(Environment.NewLine, errors))
{
    public IReadOnlyList<string> Errors => errors;
}
