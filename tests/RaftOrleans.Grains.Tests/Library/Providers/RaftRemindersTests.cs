namespace RaftOrleans.Grains.Tests.Providers;

/// <summary>The table in which Orleans keeps reminders, in a Raft group.</summary>
[Collection(nameof(OneApplication))]
[Tier(Tier.Gate)]
public sealed class RaftRemindersTests(OneApplication application)
{
    private readonly IReminderTable _table = application.Cluster.Service<IReminderTable>();

    [Fact]
    public async Task A_range_of_hashes_gives_its_reminders_also_over_the_end_of_the_ring()
    {
        ReminderEntry[] reminders = [.. Enumerable.Range(0, 20).Select(number => Reminder($"range/{Guid.NewGuid():N}", $"r/{number}"))];
        foreach (ReminderEntry reminder in reminders)
        {
            reminder.ETag = await _table.UpsertRow(reminder);
        }

        uint[] hashes = [.. reminders.Select(static reminder => reminder.GrainId.GetUniformHashCode()).Order()];
        uint low = hashes[5];
        uint high = hashes[14];
        await ExpectAsync(low, high, hashes[6..15]);
        await ExpectAsync(high, low, [.. hashes[..6], .. hashes[15..]]);
        await ExpectAsync(low, low, hashes);
        await ExpectAsync(0, uint.MaxValue, hashes);
        await ExpectAsync(uint.MaxValue, 0, []);

        async Task ExpectAsync(uint begin, uint end, uint[] expected)
        {
            ReminderTableData found = await _table.ReadRows(begin, end);
            Assert.Equal(expected, found.Reminders
                .Where(reminder => Array.Exists(reminders, mine => mine.GrainId == reminder.GrainId))
                .Select(static reminder => reminder.GrainId.GetUniformHashCode())
                .Order());
        }
    }

    [Fact]
    public async Task A_reminder_comes_back_as_it_was_and_only_its_last_tag_removes_it()
    {
        ReminderEntry reminder = Reminder(Guid.NewGuid().ToString("N"), "wake % up");
        string? first = await _table.UpsertRow(reminder);
        string? second = await _table.UpsertRow(reminder);

        ReminderEntry found = (await _table.ReadRow(reminder.GrainId, reminder.ReminderName))!;
        Assert.Equal(
            (reminder.GrainId, reminder.ReminderName, reminder.StartAt, reminder.Period, second),
            (found.GrainId, found.ReminderName, found.StartAt, found.Period, found.ETag));
        Assert.Single((await _table.ReadRows(reminder.GrainId)).Reminders);
        Assert.False(await _table.RemoveRow(reminder.GrainId, reminder.ReminderName, first!));
        Assert.False(await _table.RemoveRow(reminder.GrainId, "another", second!));
        Assert.True(await _table.RemoveRow(reminder.GrainId, reminder.ReminderName, second!));
        Assert.Null(await _table.ReadRow(reminder.GrainId, reminder.ReminderName));
    }

    [Fact]
    public async Task A_grain_can_forget_its_reminder()
    {
        string name = Guid.NewGuid().ToString("N");
        INotebook notebook = application.Cluster.Grains.GetGrain<INotebook>(name);
        await notebook.RemindAsync(TimeSpan.FromHours(1));
        Assert.Single((await _table.ReadRows(notebook.GetGrainId())).Reminders);

        await notebook.ForgetReminderAsync();

        Assert.Empty((await _table.ReadRows(notebook.GetGrainId())).Reminders);
    }

    private static ReminderEntry Reminder(string grain, string name) => new()
    {
        GrainId = GrainId.Create("remindable", grain),
        ReminderName = name,
        StartAt = new DateTime(2030, 1, 2, 3, 4, 5, DateTimeKind.Utc).AddTicks(6),
        Period = TimeSpan.FromMinutes(90),
    };
}
