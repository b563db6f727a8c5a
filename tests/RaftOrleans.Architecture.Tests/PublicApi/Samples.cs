#pragma warning disable CA1034, CA1822, CA1812, IDE0060 // The samples are signatures; no code runs them.

namespace RaftOrleans.Architecture.Tests;

/// <summary>Types as a release had them.</summary>
public static class Before
{
    public class Gone;
    public class Removed { public void Run() { } }
    public class Widened { public void Run(int size) { } }
    public class OptionalAdded { public void Run() { } }
    public class Renamed { public void Run(int size) { } }
    public class OtherDefault { public void Run(int size = 1) { } }
    public class InitOnly { public int Size { get; set; } }
    public class NowRequired { public int Size { get; set; } }
    public class NowSealed;
    public class NowProtected { public void Run() { } }
    public class NotVirtual { public virtual void Run() { } }
    public abstract class NowAbstract { public virtual void Run() { } }
    public class Constrained { public void Run<T>() { } }
    public class Forbidden { public void Run() { } }
    public class TupleRenamed { public (int A, int B) Run() => default; }
    public class LostBase : Parent;
    public enum Renumbered { First }
    public interface IGrown;
    public interface IMoved { void Run(); }
    public interface IRedeclared { void Run(); }
    public interface IDefaulted;
    public class MovedUp { public void Run() { } }
    public sealed class Extended { public void Run(int size) { } }
    public interface IBase { void Run(); }
    public class Parent;
}

/// <summary>The same types, each with one kind of change.</summary>
public static class After
{
    internal sealed class Gone;
    public class Removed { internal void Run() { } }
    public class Widened { public void Run(long size) { } }
    public class OptionalAdded { public void Run(int size = 0) { } }
    public class Renamed { public void Run(int count) { } }
    public class OtherDefault { public void Run(int size = 2) { } }
    public class InitOnly { public int Size { get; init; } }
    public class NowRequired { public required int Size { get; set; } }
    public sealed class NowSealed;
    public class NowProtected { protected void Run() { } }
    public class NotVirtual { public void Run() { } }
    public abstract class NowAbstract { public abstract void Run(); }
    public class Constrained { public void Run<T>() where T : class { } }
    public class Forbidden { [Obsolete("No.", error: true)] public void Run() { } }
    public class TupleRenamed { public (int A, int C) Run() => default; }
    public class LostBase;
    public enum Renumbered { Added, First }
    public interface IGrown { void Run(); }
    public interface IMoved : IBase;
    public interface IRedeclared : IBase { new void Run(); void IBase.Run() => Run(); }
    public interface IDefaulted { void Run() { } }
    public class MovedUp : Parent;
    public class Extended { [Obsolete("Old.")] public virtual void Run(int size = 1) { } public void Stop() { } }
    public interface IBase { void Run(); }
    public class Parent { public void Run() { } }
}
