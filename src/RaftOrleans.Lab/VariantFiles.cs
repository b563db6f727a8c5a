using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace RaftOrleans.Lab;

/// <summary>Loads the <see cref="RaftVariant"/>s of a user's assembly. Only a command line or the host's settings may name one.</summary>
internal static class VariantFiles
{
    /// <exception cref="LabException">The file is missing, or one of its variants cannot be used. The message says why.</exception>
    [RequiresUnreferencedCode("It runs the user's code.")]
    public static void Load(string path)
    {
        try
        {
            Assembly assembly = File.Exists(path)
                ? Assembly.LoadFrom(path)
                : throw Failure(path, "there is no such file; build the project, and name its .dll");
            Type[] classes = [.. assembly.GetExportedTypes().Where(static type => type.IsSubclassOf(typeof(RaftVariant)) && !type.IsAbstract)];
            if (classes is [])
            {
                throw Failure(path, $"it has no public class that derives from {nameof(RaftVariant)}");
            }

            Array.ForEach(classes, type => Create(path, type).Register());
        }
        catch (BadImageFormatException)
        {
            throw Failure(path, "it is not an assembly of .NET; build the project, and name its .dll");
        }
        catch (Exception failure) when (
            failure is IOException or TypeLoadException or UnauthorizedAccessException or InvalidOperationException)
        {
            throw Failure(path, failure.Message.Trim());
        }
    }

    [RequiresUnreferencedCode("It runs the user's code.")]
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

    private static LabException Failure(string path, string reason) =>
        new(LabFailure.Invalid, $"the variants of {path} cannot be loaded, because {reason}");
}
