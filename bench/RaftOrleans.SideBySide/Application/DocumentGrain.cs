using Orleans.Placement;

namespace RaftOrleans.SideBySide;

public interface IDocumentGrain : IGrainWithIntegerKey
{
    Task SaveAsync(string text);

    Task<long> GetRevisionAsync();
}

public interface ISharedDocumentGrain : IGrainWithIntegerKey
{
    Task SaveAsync(string text);
}

[GenerateSerializer]
public sealed class Document
{
    [Id(0)]
    public long Revision { get; set; }

    [Id(1)]
    public string Text { get; set; } = "";
}

/// <summary>The grain of all storage providers. It is placed with its caller, so that a call measures the storage.</summary>
[PreferLocalPlacement]
public sealed class DocumentGrain([PersistentState(DocumentGrain.StateName)] IPersistentState<Document> document) : Grain, IDocumentGrain
{
    public const string StateName = "document";

    public Task SaveAsync(string text)
    {
        document.State.Text = text;
        document.State.Revision++;
        return document.WriteStateAsync();
    }

    public Task<long> GetRevisionAsync() => Task.FromResult(document.State.Revision);
}

/// <summary>It has no placement of its own, and every silo calls it, as behind a load balancer.</summary>
/// <remarks>Its state has another name, because Orleans' ADO.NET provider gives grains of different classes with one key the same record.</remarks>
public sealed class SharedDocumentGrain([PersistentState("shared")] IPersistentState<Document> document)
    : Grain, ISharedDocumentGrain
{
    public Task SaveAsync(string text)
    {
        document.State.Text = text;
        document.State.Revision++;
        return document.WriteStateAsync();
    }
}
