// Many tests wait for timers, sockets or processes, so one test for each core would leave the cores idle.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
