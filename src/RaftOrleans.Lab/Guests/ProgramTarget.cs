using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>A failure of a user's program. Each of its moves takes real time, so fewer are made.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed record ProgramTarget(SafetyProperty Property, NodePool Pool) : SketchTarget(Property, null)
{
    public override int FewestNodes => SearchPlan.FewestGuests;

    public override long MoveBudget => 300_000;

    public override int OtherSeeds => 30;

    public override bool HasControl => true;

    public override T WithNodes<T>(Func<GuestNodes?, T> run) => Pool.Use(programs => run(new GuestNodes(Pool.Name, programs.Of)));
}
