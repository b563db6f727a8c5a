namespace RaftOrleans.SystemTests.Storage;

/// <summary>A test that needs a <see cref="SmallDisk"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmallDiskFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Reason = new(FindReason);

    public SmallDiskFactAttribute() => Skip = Reason.Value;

    private static string? FindReason()
    {
        if (!OperatingSystem.IsLinux() || Environment.UserName != "root")
        {
            return "only the superuser of a Linux machine may mount a small disk";
        }

        try
        {
            Task.Run(async () => await (await SmallDisk.MountAsync(1)).DisposeAsync()).GetAwaiter().GetResult();
            return null;
        }
        catch (IOException refusal)
        {
            return refusal.Message;
        }
    }
}
