using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Rehearsal;

/// <summary>The application. It uses only the public API, and leaves all options at their defaults.</summary>
/// <remarks>Besides the section <c>Raft</c>, it reads <c>Groups</c>, <c>Rate</c> and <c>Journal</c>. <c>Database</c> and <c>Port</c> select PostgreSQL.</remarks>
internal static class SiloProgram
{
    public const string Verb = "--silo";

    public static async Task<int> RunAsync(string[] settings)
    {
        WorkerPipes pipes = new();

        // The host watches all files below its content root, so the data directory must not be there.
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { Args = settings, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(static console => console.TimestampFormat = "HH:mm:ss.fff ");
        int groups = builder.Configuration.GetValue<int>("Groups");
        if (builder.Configuration["Database"] is { } database)
        {
            UsePostgreSql(builder, database);
        }
        else
        {
            UseRaft(builder, groups);
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        Calls calls = new(host.Services, groups);
        TextWriter journal = TextWriter.Synchronized(new StreamWriter(builder.Configuration["Journal"]!) { AutoFlush = true });
        Answers answers = new(host.Services, calls, new SteadyLoad(calls, builder.Configuration.GetValue<int>("Rate"), journal));
        await await Task.WhenAny(pipes.ServeAsync<Order>(answers.AnswerAsync), host.WaitForShutdownAsync());
        return 0;
    }

    private static void UseRaft(HostApplicationBuilder builder, int groups)
    {
        builder.AddRaftSilo();
        builder.UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault().UseRaftReminders().AddRaftGrainDirectoryAsDefault());
        for (int number = 0; number < groups; number++)
        {
            builder.Services.AddRaftGroup<Counter>(Calls.GroupName(number));
        }
    }

    private static void UsePostgreSql(HostApplicationBuilder builder, string database)
    {
        builder.Services.AddHealthChecks();
        builder.UseOrleans(silo => silo
            .ConfigureEndpoints(IPAddress.Loopback, silo.Configuration.GetValue<int>("Port"), gatewayPort: 0)
            .UseAdoNetClustering(options => (options.Invariant, options.ConnectionString) = (nameof(Npgsql), database))
            .AddAdoNetGrainStorageAsDefault(options => (options.Invariant, options.ConnectionString) = (nameof(Npgsql), database))
            .UseAdoNetReminderService(options => (options.Invariant, options.ConnectionString) = (nameof(Npgsql), database)));
    }
}
