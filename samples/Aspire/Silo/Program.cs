using Carts;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OpenTelemetry;
using RaftOrleans;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddRaftSilo();
builder.UseOrleans(silo => silo.AddRaftGrainStorageAsDefault().UseRaftReminders());

// Aspire gives the exporter the address of its dashboard.
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("RaftOrleans")).UseOtlpExporter();
builder.Logging.AddOpenTelemetry(logs => logs.IncludeFormattedMessage = true).AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
WebApplication app = builder.Build();

app.MapGet("/{customer}", (string customer, IGrainFactory grains) => grains.GetGrain<ICart>(customer).GetAsync());
app.MapPost("/{customer}/{item}", (string customer, string item, IGrainFactory grains) => grains.GetGrain<ICart>(customer).AddAsync(item));
app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Name == RaftHealthChecks.Ready });

// Aspire reads only the status code, and Degraded is 200 by default.
app.MapHealthChecks("/health/cluster", new()
{
    Predicate = check => check.Name == RaftHealthChecks.Cluster,
    ResultStatusCodes = { [HealthStatus.Degraded] = StatusCodes.Status503ServiceUnavailable },
});
app.Run();
