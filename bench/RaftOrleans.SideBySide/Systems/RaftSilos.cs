namespace RaftOrleans.SideBySide;

/// <summary>Three founding silos with files, and grain storage, a typed group or locks. Only the given settings differ.</summary>
internal sealed class RaftSilos(Workspace workspace, string name, Role role, ElectionTimes? election, params string[] settings)
    : Contender(workspace, name)
{
    public override string Title =>
        string.Join(", ", [role switch { Role.TypedGroup => "typed group", Role.Locks => "Raft locks", _ => "Raft grain storage" }, .. settings])
        + (OtherBuild is null ? "" : ", other build");

    /// <summary>The same silos, run by this benchmark as another commit built it.</summary>
    public RaftSilos In(FileInfo otherBuild) =>
        new(Workspace, $"{Name}-other", role, election, settings) { OtherBuild = otherBuild, Kind = Kind };

    protected override async Task StartAsync()
    {
        string[] founders = [.. NextPorts(Three).Select(static (port, member) => $"{MemberNetwork.AddressOf(member)}:{port}")];
        string[] times = election is null ? [] :
        [
            $"--Raft:ElectionTimeoutMin={election.Min}ms",
            $"--Raft:ElectionTimeoutMax={election.Max}ms",
            $"--Raft:HeartbeatInterval={election.Heartbeat}ms",
        ];

        // Founders need one unless they are on loopback. The other ports stay open, as those of the systems beside them do.
        string[] secret = MemberNetwork.Exists ? [$"--Raft:Secret={Guid.NewGuid():N}", "--Raft:ProtectPorts=false"] : [];
        await StartSilosAsync(role, silo =>
        [
            $"--Raft:Name={SiloTarget.NamePrefix}{silo}",
            $"--Raft:Data={Home}/data{silo}",
            $"--Raft:Members={string.Join(',', founders)}",
            $"--Raft:Self={founders[silo]}",
            $"--Raft:Port={Workspace.Ports.Next()}",
            "--Raft:GatewayPort=0",
            .. times,
            .. secret,
            .. settings.Select(static setting => $"--{setting}"),
        ]);
        await UntilLedAsync();
    }
}
