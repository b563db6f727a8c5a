using System.Runtime.CompilerServices;
using RaftOrleans;

// Programs that were built against this assembly find its former types here.
[assembly: TypeForwardedTo(typeof(IRaftGroup<>))]
[assembly: TypeForwardedTo(typeof(IRaftLocks))]
[assembly: TypeForwardedTo(typeof(IRaftLockHandle))]
[assembly: TypeForwardedTo(typeof(RaftLockOptions))]
