using Orleans.Configuration;
using RaftOrleans;
using RaftOrleans.RegisterSilo;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddRaftSilo();
builder.Services.AddRaftGroup<Registers>("registers", nodes: 3);
builder.UseOrleans(static silo => silo.UseTransactions());
builder.Services.AddSingleton<Bank>().Configure<TransactionalStateOptions>(builder.Configuration.GetSection("Transactions"));
bool isTrial = builder.Configuration.GetValue<bool>("Trial");
if (isTrial)
{
    builder.Services.AddRaftGroup<Notes>("notes", nodes: 3);
}

WebApplication app = builder.Build();
if (isTrial)
{
    app.MapTrial();
}

app.MapHealthChecks("/health");
app.MapGet("/group/{key}", (string key, IRaftGroup<Registers> registers, CancellationToken stop) => registers.AskAsync(new Read(key), stop));
app.MapPost("/group/{key}/{value:long}", (string key, long value, IRaftGroup<Registers> registers, CancellationToken stop) =>
    registers.SendAsync(new Write(key, value), stop));
app.MapGet("/grain/{key}", (string key, IGrainFactory grains) => grains.GetGrain<IRegister>(key).ReadAsync());
app.MapPost("/grain/{key}/{value:long}", (string key, long value, IGrainFactory grains) => grains.GetGrain<IRegister>(key).WriteAsync(value));
app.MapGet("/bank/{branch:int}", (int branch, Bank bank) => bank.AuditAsync(branch));
app.MapPost("/bank/{branch:int}", (int branch, Bank bank) => bank.TransferAsync(branch));
app.MapGet("/silos", (IClusterMembershipService list) => list.CurrentSnapshot.Members.Values.Count(silo => silo.Status != SiloStatus.Dead));
app.Run();
