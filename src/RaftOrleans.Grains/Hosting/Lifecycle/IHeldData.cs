namespace RaftOrleans.Grains;

/// <summary>A part of a silo that keeps what it has read from a group. A restore or an import waits until it has dropped that.</summary>
internal interface IHeldData
{
    /// <inheritdoc cref="IBackupSilo.ForgetAsync"/>
    Task ForgetAsync(string[] groups, string[]? grainTypes);
}
