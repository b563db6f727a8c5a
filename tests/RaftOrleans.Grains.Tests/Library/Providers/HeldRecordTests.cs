using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Providers;

public sealed class HeldRecordTests
{
    private readonly ProcessDocuments _documents = new();

    [Fact]
    public async Task An_activation_writes_with_its_first_ETag_after_its_guard_has_created_the_record()
    {
        HeldRecord record = new(_documents, new Document("books", 0, default));
        await record.RequireOwnAsync();

        long? written = await record.WriteAsync(_documents, expected: 0, new byte[] { 1 });

        Assert.Equal((await _documents.ReadAsync("books")).Version, written);
        Assert.Equal(written, record.Version);
    }

    [Fact]
    public async Task That_write_fails_once_another_activation_has_taken_the_record()
    {
        HeldRecord record = new(_documents, new Document("books", 0, default));
        await record.RequireOwnAsync();
        await _documents.WriteAsync("books", record.Version!.Value, default);

        Assert.Null(await record.WriteAsync(_documents, expected: 0, new byte[] { 1 }));
        Assert.True(record.IsLost);
    }
}
