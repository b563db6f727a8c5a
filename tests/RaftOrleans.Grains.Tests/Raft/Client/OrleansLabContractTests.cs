using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Labs;

[Collection(nameof(GroupContractSilo))]
[Tier(Tier.Gate)]
public sealed class OneSiloGroupContractTests(OneSilo silo) : GroupContract(silo.World);

[Collection(nameof(FaultContractSilo))]
public sealed class OneSiloFaultContractTests(OneSilo silo) : FaultContract(silo.World);

[Collection(nameof(ContractSilos))]
[Tier(Tier.Gate)]
public sealed class ThreeSilosGroupContractTests(ThreeSilos silos) : GroupContract(silos.World);

[Collection(nameof(ContractSilos))]
[Tier(Tier.Long)]
public sealed class ThreeSilosFaultContractTests(ThreeSilos silos) : FaultContract(silos.World with { AreAllStepsTold = false });

[Collection(nameof(SilosFromOutside))]
[Tier(Tier.Long)]
public sealed class GatewayGroupContractTests(SilosFromOutside silos) : GroupContract(silos.WorldOf(silos.Cluster.ClientLab));

[Collection(nameof(SilosFromOutside))]
[Tier(Tier.Long)]
public sealed class GatewayFaultContractTests(SilosFromOutside silos)
    : FaultContract(silos.WorldOf(silos.Cluster.ClientLab) with { AreStepsTold = false });

[Collection(nameof(SiloOnFiles))]
[Tier(Tier.Long)]
public sealed class FilesGroupContractTests(SiloOnFiles silo) : GroupContract(silo.World);

[Collection(nameof(SiloOnFiles))]
[Tier(Tier.Long)]
public sealed class FilesFaultContractTests(SiloOnFiles silo) : FaultContract(silo.World);
