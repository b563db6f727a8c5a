using System.Xml.Linq;

namespace RaftOrleans.PublicApi;

/// <summary>Finds the built assembly of every project in <c>src</c>.</summary>
internal static class SourceTree
{
    /// <param name="top">The top of the repository.</param>
    /// <param name="artifacts">The directory that holds the output of its debug build.</param>
    /// <exception cref="IOException">A project is not built.</exception>
    public static Dictionary<string, AssemblySurface> Read(string top, string artifacts)
    {
        Dictionary<string, XDocument> projects = Directory.GetDirectories(Path.Combine(top, "src"))
            .SelectMany(directory => Directory.GetFiles(directory, "*.csproj"))
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file), XDocument.Load);

        Dictionary<string, AssemblySurface> assemblies = SurfaceReader.Read(
            projects.Keys.Select(project => File.ReadAllBytes(Path.Combine(artifacts, "bin", project, "debug", AssemblyOf(project) + ".dll"))));
        foreach (string project in projects.Keys)
        {
            assemblies[AssemblyOf(project)].Brings.UnionWith(Brought(project));
        }

        return assemblies;

        string AssemblyOf(string project) => projects[project].Descendants("AssemblyName").FirstOrDefault()?.Value ?? project;

        IEnumerable<string> Brought(string project) => projects[project].Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value))
            .Where(projects.ContainsKey)
            .SelectMany(referenced => Brought(referenced).Append(referenced));
    }
}
