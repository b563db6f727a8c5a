using System.Globalization;

namespace RaftOrleans.Lab;

/// <summary>The scenarios in a directory, found by name or number.</summary>
internal sealed class ScenarioLibrary(string directory)
{
    private const string Extension = ".yaml";

    /// <summary>Invisible characters that Windows editors add to a name.</summary>
    private const string HiddenExtension = ".txt";

    /// <summary>The scenarios that come with the program: they lie beside it, so they are found wherever it is started.</summary>
    public static ScenarioLibrary Shipped { get; } = new(Path.Combine(AppContext.BaseDirectory, "scenarios"));

    public string Directory { get; } = directory;

    public IReadOnlyList<string> Files => System.IO.Directory.Exists(Directory)
        ? [.. System.IO.Directory.EnumerateFiles(Directory, "*" + Extension).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>The files that measure and have no lesson for the dashboard. <see cref="Load"/> finds them by name too.</summary>
    internal ScenarioLibrary Studies => new(Path.Combine(Directory, "studies"));

    /// <summary>How scenarios are called in lists: the number of each, with a letter behind it where several share it, and the name where it has none.</summary>
    public static IReadOnlyList<string> Labels(IReadOnlyList<Scenario> scenarios)
    {
        string[] labels = new string[scenarios.Count];
        for (int i = 0; i < labels.Length; i++)
        {
            Scenario scenario = scenarios[i];
            Scenario[] same = [.. scenarios.Where(other => other.Number == scenario.Number)];
            string letter = same.Length == 1 ? "" : ((char)('a' + Array.IndexOf(same, scenario))).ToString();
            labels[i] = scenario.Number == 0 ? scenario.Name : $"{scenario.Number}{letter}";
        }

        return labels;
    }

    /// <exception cref="ScenarioFormatException">A file is not a scenario; lists the errors of all files.</exception>
    public IReadOnlyList<Scenario> LoadAll()
    {
        List<Scenario> scenarios = [];
        List<ScenarioError> errors = [];
        foreach (string file in Files)
        {
            try
            {
                scenarios.Add(ScenarioFile.Load(file));
            }
            catch (ScenarioFormatException e)
            {
                errors.AddRange(e.Errors);
            }
        }

        return errors.Count > 0
            ? throw new ScenarioFormatException(errors)
            : [.. scenarios.OrderBy(scenario => scenario.Number).ThenBy(scenario => scenario.Name, StringComparer.Ordinal)];
    }

    /// <summary>Reads one scenario: of this library by its name or number, or any file by its path.</summary>
    /// <param name="nameOrFile">A name, a number that only one scenario has, a label such as <c>7a</c>, or a path.</param>
    /// <exception cref="LabException">There is none, or there are several.</exception>
    /// <exception cref="ScenarioFormatException">The file is not a scenario.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public Scenario Load(string nameOrFile) => LoadDraft(nameOrFile).Valid();

    /// <inheritdoc cref="ScenarioFile.Draft"/>
    internal Scenario LoadDraft(string nameOrFile)
    {
        bool isPath = nameOrFile.AsSpan().ContainsAny('/', '\\') || nameOrFile.EndsWith(Extension, StringComparison.OrdinalIgnoreCase)
            || nameOrFile.EndsWith(".yml", StringComparison.OrdinalIgnoreCase);
        if (isPath)
        {
            return File.Exists(nameOrFile)
                ? ScenarioFile.LoadDraft(nameOrFile)
                : throw new LabException(
                    LabFailure.NotFound, $"there is no file '{nameOrFile}'{(File.Exists(nameOrFile + HiddenExtension) ? $", but '{nameOrFile}{HiddenExtension}'" : "")}");
        }

        IEnumerable<string> files = Files.Concat(Studies.Files);
        if (files.FirstOrDefault(file => Path.GetFileNameWithoutExtension(file).Equals(nameOrFile, StringComparison.OrdinalIgnoreCase))
            is { } named)
        {
            return ScenarioFile.Load(named);
        }

        return int.TryParse(nameOrFile, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? LoadByNumber(number)
            : File.Exists(nameOrFile) ? ScenarioFile.LoadDraft(nameOrFile)
            : FindByLabel(nameOrFile) ?? throw Missing($"'{nameOrFile}'", nameOrFile);
    }

    private Scenario? FindByLabel(string label) => label is [>= '1' and <= '9', ..] && LoadAll() is var all
        ? Labels(all).Zip(all).FirstOrDefault(row => row.First.Equals(label, StringComparison.OrdinalIgnoreCase)).Second
        : null;

    private Scenario LoadByNumber(int number)
    {
        List<Scenario> found = [.. LoadAll().Where(scenario => scenario.Number == number && number != 0)];
        return found switch
        {
            [var only] => only,
            [] => throw Missing($"with the number {number}", $"number {number}"),
            _ => throw new LabException(
                LabFailure.Invalid,
                $"{string.Join(" and ", found.Select(scenario => scenario.Name))} share the number {number}; name one of them"),
        };
    }

    private LabException Missing(string which, string name) => new(LabFailure.NotFound, Files.Count == 0
        ? $"there is no scenario {which}, because there are none in {Directory}"
        : $"there is no scenario {which}; {Spelling.Advice(name, [.. Files.Select(Path.GetFileNameWithoutExtension).OfType<string>()])}");
}
