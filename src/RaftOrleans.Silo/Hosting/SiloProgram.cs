namespace RaftOrleans.Silo;

/// <summary>Runs the program: arguments in, exit code out. An error is a few lines, never a stack trace.</summary>
internal static class SiloProgram
{
    public static async Task<int> RunAsync(string[] args, TextWriter output, TextWriter error)
    {
        try
        {
            if (new SiloCommandLine().Read(args, output) is { } arguments)
            {
                await PrintAsync("warning", IgnoredVariables.Warnings(Environment.GetEnvironmentVariables()));
                await new SiloHost(Load(arguments), output, error).RunAsync();
            }

            // The library sets this when it refuses a running silo, or when the cluster has declared the silo dead.
            return Environment.ExitCode;
        }
        catch (HostException exception)
        {
            await ComplainAsync(exception.Message.Split(Environment.NewLine));
            return exception.ExitCode;
        }
        catch (OrleansConfigurationException exception)
        {
            await ComplainAsync(exception.Message);
            return Grains.LateRefusal.ExitCode;
        }
        catch (Exception exception)
        {
            await ComplainAsync(exception.Message);
            return SiloExitCode.Failed;
        }

        Task ComplainAsync(params string[] messages) => PrintAsync("error", messages);

        async Task PrintAsync(string severity, IEnumerable<string> messages)
        {
            foreach (string line in messages.SelectMany(one => Diagnostic.Parse(one).Lines(severity)))
            {
                await error.WriteLineAsync(line);
            }
        }
    }

    internal static SiloSettings Load(SiloArguments arguments)
    {
        string? file = SettingsFile.Locate(arguments.ConfigFile, Environment.CurrentDirectory);
        IConfigurationBuilder places = new ConfigurationBuilder()
            .Add(file is null ? new SettingsProvider() : SettingsFile.Read(file))
            .Add(SettingsProvider.Of(Environment.GetEnvironmentVariables()))
            .Add(new SettingsProvider(arguments.Settings));
        if (arguments.Preset is { } preset)
        {
            // Behind the file, because the shipped one names the usual timeouts.
            places.Sources.Insert(1, Presets.Read(preset, places.Build()));
        }

        return SiloSettingsReader.Read(places.Build(), file) with { Preset = arguments.Preset };
    }
}
