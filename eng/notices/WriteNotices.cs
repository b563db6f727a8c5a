// MSBuild compiles this file for .NET Standard 2.0 when a project is published. It belongs to no project.
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>Writes the notices of the works that a program bundles, and fails for a work without an author or an allowed license.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex LicenseName = new Regex("^(licen[cs]e|copying)", RegexOptions.IgnoreCase);
    private static readonly Regex NoticeName = new Regex("notice", RegexOptions.IgnoreCase);

    /// <summary>The bundled files, at the places that they are copied from.</summary>
    [Required]
    public ITaskItem[] Files { get; set; }

    /// <summary>Works that no package declares.</summary>
    public ITaskItem[] Parts { get; set; } = new ITaskItem[0];

    [Required]
    public string[] AllowedLicenses { get; set; }

    [Required]
    public string LicenseFolder { get; set; }

    [Required]
    public string Output { get; set; }

    public override bool Execute()
    {
        string[] paths = Files.Select(file => file.GetMetadata("FullPath")).ToArray();
        List<Work> works = paths.GroupBy(ManifestOf).Where(package => package.Key != null).Select(ReadPackage)
            .Concat(Parts.Select(part => ReadPart(part, paths)).Where(part => part.Files.Length > 0))
            .OrderBy(work => work.Name, StringComparer.OrdinalIgnoreCase)
            .ToList();
        works.ForEach(Check);
        if (Log.HasLoggedErrors)
        {
            return false;
        }

        File.WriteAllText(Output, Print(works));
        return true;
    }

    /// <summary>NuGet unpacks a package into id/version, with its manifest at id/version/id.nuspec. Our own files have none.</summary>
    private static string ManifestOf(string file)
    {
        for (DirectoryInfo folder = new FileInfo(file).Directory; folder.Parent != null; folder = folder.Parent)
        {
            string manifest = Path.Combine(folder.FullName, folder.Parent.Name + ".nuspec");
            if (File.Exists(manifest))
            {
                return manifest;
            }
        }

        return null;
    }

    private Work ReadPackage(IGrouping<string, string> package)
    {
        XElement metadata = XDocument.Load(package.Key).Root.Elements().First(element => element.Name.LocalName == "metadata");
        string Field(string name) => (string)metadata.Element(metadata.Name.Namespace + name) ?? "";

        string[] documents = Directory.GetFiles(Path.GetDirectoryName(package.Key))
            .Where(file => !Path.GetFileName(file).Contains(".nupkg") && file != package.Key)
            .OrderBy(file => file, StringComparer.Ordinal)
            .ToArray();
        string license = documents.FirstOrDefault(file => LicenseName.IsMatch(Path.GetFileName(file))) ?? StandardText(Field("license"));
        return new Work
        {
            Name = $"{Field("id")} {Field("version")}",
            Authors = Field("authors"),
            Copyright = Field("copyright"),
            License = Field("license"),
            Files = Names(package),
            Texts = documents.Where(file => NoticeName.IsMatch(Path.GetFileName(file))).Prepend(license).ToArray(),
        };
    }

    private Work ReadPart(ITaskItem part, string[] paths)
    {
        string ownText = part.GetMetadata("LicenseFile");
        return new Work
        {
            Name = part.ItemSpec,
            Authors = "",
            Copyright = part.GetMetadata("Copyright"),
            License = part.GetMetadata("License"),
            Files = Names(paths).Intersect(part.GetMetadata("Within").Split(';')).ToArray(),
            Texts = new[] { ownText.Length > 0 ? ownText : StandardText(part.GetMetadata("License")) },
        };
    }

    private string StandardText(string license) => Path.Combine(LicenseFolder, license + ".txt");

    private static string[] Names(IEnumerable<string> paths) =>
        paths.Select(Path.GetFileName).Distinct().OrderBy(name => name, StringComparer.Ordinal).ToArray();

    private void Check(Work work)
    {
        if (!AllowedLicenses.Contains(work.License))
        {
            Log.LogError($"{work.Name} has the license '{work.License}'; it must be one of {string.Join(", ", AllowedLicenses)}.");
        }
        else if (!File.Exists(work.Texts[0]))
        {
            Log.LogError($"{work.Name} has no text of its license; add {work.Texts[0]}.");
        }

        if (work.Authors.Length == 0 && work.Copyright.Length == 0)
        {
            Log.LogError($"{work.Name} names neither authors nor a copyright.");
        }
    }

    /// <summary>Many packages bring the same long text, so each text stands once, under a number.</summary>
    private static string Print(List<Work> works)
    {
        List<string> texts = works.SelectMany(work => work.Texts).Select(Read).Distinct().ToList();
        StringBuilder notices = new StringBuilder("RaftOrleans bundles these works of others, whole or in part.\n");
        notices.Append("The numbered texts of their licenses and notices follow the list.\n");
        foreach (Work work in works)
        {
            notices.Append($"\n{work.Name}\n");
            AppendField("Authors", work.Authors);
            AppendField("Copyright", work.Copyright);
            AppendField("License", work.License);
            AppendField("Texts", string.Join(", ", work.Texts.Select(file => texts.IndexOf(Read(file)) + 1)));
            AppendField("Files", string.Join(" ", work.Files));
        }

        for (int index = 0; index < texts.Count; index++)
        {
            notices.Append($"\n======== Text {index + 1} ========\n\n{texts[index]}\n");
        }

        return notices.ToString();

        void AppendField(string name, string value)
        {
            if (value.Length > 0)
            {
                notices.Append($"  {name}: {value}\n");
            }
        }
    }

    private static string Read(string file) => File.ReadAllText(file).Replace("\r\n", "\n").TrimEnd('\n', '\0');

    private sealed class Work
    {
        public string Name { get; set; }

        public string Authors { get; set; }

        public string Copyright { get; set; }

        public string License { get; set; }

        public string[] Files { get; set; }

        /// <summary>The file of the license, and then those of further notices.</summary>
        public string[] Texts { get; set; }
    }
}
