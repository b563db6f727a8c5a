using Carts.AppHost;

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
builder.AddRaftSilos<Projects.Carts_Silo>("carts");
builder.Build().Run();
