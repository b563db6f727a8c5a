using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Nodes of the user in virtual time: <c>node new</c>. It needs no server.</summary>
internal sealed class NodeCommands : ICommandGroup
{
    /// <summary>The test of a course that needs the least of a node.</summary>
    private const string FirstTest = "raft course mit-6.5840 --only TestInitialElection3A";

    private readonly Argument<string> _language = new("language")
    {
        Description = $"The language: {string.Join(", ", Languages)}",
    };

    private readonly Argument<string> _directory = new("directory")
    {
        Description = "The target directory; the default is the current directory",
        DefaultValueFactory = _ => ".",
    };

    private static IEnumerable<string> Languages => NodeTemplate.All.Select(template => template.Language);

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _language.CompletionSources.Add(_ => Languages);
        Command command = new("node", "Write your own Raft node, for 'raft fuzz --node'; no server is needed")
        {
            scope.Handle(
                new Command("new", "Write a starting point: a node that answers everything and elects no leader") { _language, _directory },
                (run, _) => Task.FromResult(New(run))),
        };
        yield return command;
    }

    private int New(Invocation run)
    {
        string language = run.Get(_language)!;
        NodeTemplate template = NodeTemplate.All.FirstOrDefault(template => language.IsWord(template.Language))
            ?? throw CommandException.Usage($"the language is '{language}'; it must be one of {Prose.List(Languages)}");
        string directory = run.Get(_directory)!;
        string file = template.PathOf(directory, template.FileName);
        if (Path.Exists(file))
        {
            throw CommandException.Usage($"{file} exists already", "choose another directory with `raft node new <language> <directory>`");
        }

        FileOutput.Write(file, () =>
        {
            Directory.CreateDirectory(directory);
            using FileStream stream = new(file, FileMode.CreateNew);
            using StreamWriter text = new(stream);
            text.Write(template.Read());
        });
        string? build = template.BuildIn(directory) is { } words ? CommandOf(words) : null;
        string start = CommandText.JoinProgram(template.StartIn(directory));
        return run.Show(new { File = file, Build = build, Start = start }, () => Tell(run.Terminal, file, build, start));
    }

    private static void Tell(Terminal terminal, string file, string? build, string start)
    {
        string node = ShellWord.Quoted(start);
        terminal.Line($"wrote {file}: it answers everything and elects no leader; its comments say what to write where");
        if (build is not null)
        {
            terminal.Line($"compile it: {build}");
        }

        terminal.Line($"the first test to pass: {FirstTest} --node {node}");
        terminal.Line($"then search for violations: raft fuzz --node {node}");
        terminal.Line("to debug it, print to standard error: every failure shows those lines");
    }

    private static string CommandOf(IEnumerable<string> words) => string.Join(' ', words.Select(ShellWord.Quoted));
}
