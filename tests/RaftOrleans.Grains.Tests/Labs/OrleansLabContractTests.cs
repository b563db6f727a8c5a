using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Labs;

[Collection(nameof(GroupContractSilo))]
public sealed class OneSiloGroupContractTests(OneSilo silo) : GroupContract(silo.World);

[Trait("Long", "true")]
[Collection(nameof(FaultContractSilo))]
public sealed class OneSiloFaultContractTests(OneSilo silo) : FaultContract(silo.World);

[Trait("Long", "true")]
[Collection(nameof(ThreeSilos))]
public sealed class ThreeSilosGroupContractTests(ThreeSilos silos) : GroupContract(silos.World);

[Trait("Long", "true")]
[Collection(nameof(ThreeSilos))]
public sealed class ThreeSilosFaultContractTests(ThreeSilos silos) : FaultContract(silos.World with { AreAllStepsTold = false });

[Trait("Long", "true")]
[Collection(nameof(SilosFromOutside))]
public sealed class GatewayGroupContractTests(SilosFromOutside silos) : GroupContract(silos.WorldOf(silos.Cluster.ClientLab));

[Trait("Long", "true")]
[Collection(nameof(SilosFromOutside))]
public sealed class GatewayFaultContractTests(SilosFromOutside silos)
    : FaultContract(silos.WorldOf(silos.Cluster.ClientLab) with { AreStepsTold = false });

[Trait("Long", "true")]
[Collection(nameof(SiloOnFiles))]
public sealed class FilesGroupContractTests(SiloOnFiles silo) : GroupContract(silo.World);

[Trait("Long", "true")]
[Collection(nameof(SiloOnFiles))]
public sealed class FilesFaultContractTests(SiloOnFiles silo) : FaultContract(silo.World);
