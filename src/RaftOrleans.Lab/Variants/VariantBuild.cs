using System.ComponentModel;
using System.Diagnostics;
using System.Xml.Linq;

namespace RaftOrleans.Lab;

/// <summary>Builds a user's variants with the installed SDK.</summary>
internal static class VariantBuild
{
    /// <summary>A lone file is a library, and takes no settings from the folders above it.</summary>
    private static readonly string[] OfLoneFile =
    [
        "-p:OutputType=Library", "-p:PublishAot=false", "-p:RunAnalyzers=false", "-p:ImportDirectoryBuildProps=false",
        "-p:ImportDirectoryBuildTargets=false", "-p:ImportDirectoryPackagesProps=false",
    ];

    public static bool IsSource(string path) =>
        Directory.Exists(path) || IsLoneFile(path) || path.EndsWith("proj", StringComparison.Ordinal);

    /// <param name="errors">Gets the output if the build fails.</param>
    /// <returns>The path of the assembly.</returns>
    /// <exception cref="InvalidOperationException">There is no SDK, or the build has failed.</exception>
    public static string Run(string path, TextWriter errors)
    {
        DirectoryInfo work = Directory.CreateTempSubdirectory("raft-variant-");
        try
        {
            (string targets, string result) = (Path.Combine(work.FullName, "raft.targets"), Path.Combine(work.FullName, "result"));
            string product = Path.Combine(AppContext.BaseDirectory, $"{typeof(RaftVariant).Assembly.GetName().Name}.dll");
            new XElement("Project", new XElement("ItemGroup", new XElement("Reference", new XAttribute("Include", product)))).Save(targets);
            string[] words =
            [
                "build", path, "--disable-build-servers", "--verbosity", "quiet", "-p:CopyLocalLockFileAssemblies=true",

                // An output that is always missing makes it compile. It would otherwise miss a changed file with an old date.
                $"-p:NonExistentFile={Path.Combine(work.FullName, "missing")}",
                .. IsLoneFile(path) ? [.. OfLoneFile, $"-p:CustomAfterMicrosoftCommonTargets={targets}"] : (string[])[],
                "-target:Build", "-getProperty:TargetPath", $"-getResultOutputFile:{result}",
            ];
            ProcessTextOutput build = Process.RunAndCaptureText("dotnet", words);
            if (build.ExitStatus.ExitCode != 0)
            {
                errors.Write(build.StandardOutput + build.StandardError);
                throw new InvalidOperationException("its build has failed");
            }

            return File.ReadAllText(result).Trim();
        }
        catch (Win32Exception failure)
        {
            throw new InvalidOperationException(
                $"dotnet does not start ({failure.Message}); install the SDK, or name an assembly", failure);
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private static bool IsLoneFile(string path) => path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase);
}
