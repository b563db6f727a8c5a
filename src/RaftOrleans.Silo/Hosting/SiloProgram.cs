namespace RaftOrleans.Silo;

/// <summary>Runs the program: arguments in, exit code out. Errors are a line or two, never a stack trace.</summary>
internal static class SiloProgram
{
    public static async Task<int> RunAsync(string[] args, TextWriter output, TextWriter error)
    {
        try
        {
            if (new SiloCommandLine().Read(args, output) is { } arguments)
            {
                await new SiloHost(Load(arguments), output, error).RunAsync();
            }

            return ExitCode.Done;
        }
        catch (HostException exception)
        {
            await error.WriteLineAsync(exception.Message);
            return exception.ExitCode;
        }
        catch (OrleansConfigurationException exception)
        {
            await error.WriteLineAsync(exception.Message);
            return ExitCode.WrongUsage;
        }
        catch (Exception exception)
        {
            await error.WriteLineAsync($"this failed: {exception.Message}");
            return ExitCode.Failed;
        }
    }

    private static SiloSettings Load(SiloArguments arguments)
    {
        string? file = SettingsFile.Locate(arguments.ConfigFile, Environment.CurrentDirectory);
        IConfigurationRoot settings = new ConfigurationBuilder()
            .Add(file is null ? new SettingsProvider() : SettingsFile.Read(file))
            .Add(SettingsProvider.Of(Environment.GetEnvironmentVariables()))
            .Add(new SettingsProvider(arguments.Settings))
            .Build();
        return SiloSettingsReader.Read(settings, file);
    }
}
