using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;

namespace RaftOrleans.Lab;

/// <summary>Loads the <see cref="RaftVariant"/>s of a user's file. Only a command line or the host's settings may name one.</summary>
[RequiresUnreferencedCode("It runs the user's code.")]
internal static class VariantFiles
{
    /// <summary>An unchanged build is loaded once, because none is ever unloaded.</summary>
    private static readonly ConcurrentDictionary<string, Assembly> Builds = new(StringComparer.Ordinal);

    /// <param name="path">A source file, a project, a folder with a project, or an assembly.</param>
    /// <param name="errors">Gets the output of a build that fails.</param>
    /// <exception cref="LabException">The file is missing, or one of its variants cannot be used. The message says why.</exception>
    public static CheckedVariant[] Load(string path, TextWriter errors)
    {
        try
        {
            string file = Path.Exists(path) ? Path.GetFullPath(path) : throw Failure(path, "there is no such file");
            string built = VariantBuild.IsSource(file) ? VariantBuild.Run(file, errors) : file;
            Assembly assembly = Builds.GetOrAdd(IdentityOf(built), _ => new OwnContext(built).LoadWhole());
            Type[] classes = Array.FindAll(assembly.GetTypes(), IsVariant);
            return classes is []
                ? throw Failure(path, $"it has no class that derives from {nameof(RaftVariant)}")
                : KnownVariants.AddFile(file, Array.ConvertAll(classes, type => Create(path, type)));
        }
        catch (BadImageFormatException)
        {
            throw Failure(path, "it is no .cs file, no project and no assembly of .NET");
        }
        catch (Exception failure) when (
            failure is IOException or TypeLoadException or ReflectionTypeLoadException or UnauthorizedAccessException
                or InvalidOperationException)
        {
            throw Failure(path, failure.Message.Trim());
        }
    }

    private static LabException Failure(string path, string reason) => VariantUse.LoadFailure(path, reason);

    /// <summary>A class whose author has forgotten <c>public</c> counts too.</summary>
    private static bool IsVariant(Type type) =>
        type.IsSubclassOf(typeof(RaftVariant)) && !type.IsAbstract && (type.IsVisible || type.GetConstructor([]) is not null);

    /// <summary>A library of the variant may change alone.</summary>
    private static string IdentityOf(string file) => file + Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file))) + string.Concat(
        Directory.GetFiles(Path.GetDirectoryName(file)!, "*.dll").Select(static other => $"{other}{File.GetLastWriteTimeUtc(other):O}"));

    private static RaftVariant Create(string path, Type type)
    {
        try
        {
            return type.GetConstructor([]) is { } constructor && !type.ContainsGenericParameters
                ? (RaftVariant)constructor.Invoke(null)
                : throw Failure(path, $"the variant {type} has no public constructor without parameters; make a base class abstract");
        }
        catch (TargetInvocationException failure)
        {
            Exception thrown = failure.GetBaseException();
            throw Failure(path, $"the constructor of the variant {type} threw {thrown.GetType().Name}: {thrown.Message}");
        }
    }

    /// <summary>Holds one build with its packages. It shares only the assembly that defines variants, and those of .NET.</summary>
    [RequiresUnreferencedCode("It runs the user's code.")]
    private sealed class OwnContext(string file) : AssemblyLoadContext(Path.GetFileName(file))
    {
        private readonly AssemblyDependencyResolver _resolver = new(file);

        /// <summary>A missing package must show now, and not as a failure of a node.</summary>
        public Assembly LoadWhole()
        {
            Assembly assembly = Read(file);
            foreach (AssemblyName needed in assembly.GetReferencedAssemblies())
            {
                try
                {
                    LoadFromAssemblyName(needed);
                }
                catch (FileNotFoundException missing)
                {
                    throw new FileNotFoundException(
                        $"its library {needed.Name} is not beside it; name its project instead, or set EnableDynamicLoading there",
                        missing);
                }
            }

            return assembly;
        }

        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name == typeof(RaftVariant).Assembly.GetName().Name ? typeof(RaftVariant).Assembly
            : _resolver.ResolveAssemblyToPath(assemblyName) is { } path ? Read(path)
            : null;

        protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
            _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

        /// <summary>The runtime would lock a file that it loads by its path, and keep its first content.</summary>
        private Assembly Read(string path)
        {
            using FileStream bytes = File.OpenRead(path);
            return LoadFromStream(bytes);
        }
    }
}
