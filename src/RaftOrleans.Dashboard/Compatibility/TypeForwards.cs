// Programs that were compiled against an earlier version look for this type here.
using System.Runtime.CompilerServices;
using RaftOrleans.Web.Dashboard;

[assembly: TypeForwardedTo(typeof(StoryPart))]
