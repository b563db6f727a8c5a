using Carts.AppHost;

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
builder.AddRaftSilos("carts", "../Silo/Carts.Silo.csproj");
builder.Build().Run();
