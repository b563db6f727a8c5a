using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Labs;

[Collection(nameof(GroupContractSilo))]
[Trait("Category", "Quick")]
public sealed class OneSiloGroupContractTests(OneSilo silo) : GroupContract(silo.World);

[Collection(nameof(FaultContractSilo))]
[Trait("Category", "Quick")]
public sealed class OneSiloFaultContractTests(OneSilo silo) : FaultContract(silo.World);

[Collection(nameof(ContractSilos))]
public sealed class ThreeSilosGroupContractTests(ThreeSilos silos) : GroupContract(silos.World);

[Collection(nameof(ContractSilos))]
public sealed class ThreeSilosFaultContractTests(ThreeSilos silos) : FaultContract(silos.World with { AreAllStepsTold = false });

[Collection(nameof(SilosFromOutside))]
public sealed class GatewayGroupContractTests(SilosFromOutside silos) : GroupContract(silos.WorldOf(silos.Cluster.ClientLab));

[Collection(nameof(SilosFromOutside))]
public sealed class GatewayFaultContractTests(SilosFromOutside silos)
    : FaultContract(silos.WorldOf(silos.Cluster.ClientLab) with { AreStepsTold = false });

[Collection(nameof(SiloOnFiles))]
public sealed class FilesGroupContractTests(SiloOnFiles silo) : GroupContract(silo.World);

[Collection(nameof(SiloOnFiles))]
public sealed class FilesFaultContractTests(SiloOnFiles silo) : FaultContract(silo.World);
