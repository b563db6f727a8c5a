using RaftOrleans;
using Shop;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);

// The pod's name says which founding silo it is. Its address cannot, because DNS may still give it to the pod that had it before.
builder.AddRaftSilo(silo => silo.Self ??= silo.Members.FirstOrDefault(member => member.StartsWith($"{silo.Name}.", StringComparison.Ordinal)) ?? "none");
builder.Services.AddRaftGroup<Orders>("orders", nodes: 3);
WebApplication app = builder.Build();

app.MapPut("/orders/{id}", (string id, IRaftGroup<Orders> orders, CancellationToken stop) => orders.SendAsync(new Place(id), stop));
app.MapGet("/orders", (IRaftGroup<Orders> orders, CancellationToken stop) => orders.AskAsync(new WhatIsPlaced(), stop));
app.MapProbes();
app.Run();
