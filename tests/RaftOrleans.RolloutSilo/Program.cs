using RaftOrleans;
using RaftOrleans.RolloutSilo;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.UseOrleans(static silo => silo
    .UseTransactions()
    .AddLogStorageBasedLogConsistencyProvider()
    .AddStateStorageBasedLogConsistencyProvider()
    .AddIncomingGrainCallFilter(static async call =>
    {
        // Slow work keeps further calls waiting, and Orleans migrates a grain that has such calls when its silo stops.
        if (call.Grain is IAccount or ITransactionalAccount && call.MethodName == nameof(IAccount.PayAsync))
        {
            await Task.Delay(300);
        }

        await call.Invoke();
    }));

// It comes first, because the library ends the rehydration of a grain from another build.
builder.Services.Insert(0, ServiceDescriptor.Singleton<IConfigureGrainContextProvider, MigrationPrinter>());

WebApplication app = builder.Build();
app.MapGet("/probe/{name}", static async (string name, RaftProbes probes) =>
    Results.StatusCode((int)(await probes.AnswerAsync(name, TimeSpan.Zero)).StatusCode));
app.MapPost("/{kind}/{key}", static async (string kind, string key, IGrainFactory grains) =>
{
    try
    {
        return Results.Ok(await (kind == nameof(Transactional)
            ? grains.GetGrain<ITransactionalAccount>(key).PayAsync()
            : grains.GetGrain<IAccount>(key, $"{typeof(Plain).Namespace}.{kind}").PayAsync()));
    }
    catch (Exception failure)
    {
        return Results.Text($"{failure.GetType().Name}: {MessagesOf(failure)}", statusCode: StatusCodes.Status500InternalServerError);
    }
});
app.Run();

static string MessagesOf(Exception? failure) => failure is null ? "" : $"{failure.Message} {MessagesOf(failure.InnerException)}";
