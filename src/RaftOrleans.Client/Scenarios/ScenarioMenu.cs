namespace RaftOrleans.Client;

/// <summary>
/// Asks for a scenario, runs it, and asks again: on a terminal, or with answers from a file, a line each. It ends when the user quits or the
/// answers end.
/// </summary>
internal sealed class ScenarioMenu
{
    private readonly Invocation _run;
    private readonly ScenarioPlayer _player;
    private readonly IReadOnlyList<Scenario> _scenarios;
    private readonly IReadOnlyList<string> _labels;
    private readonly LineEditor _editor;
    private int? _chosen;
    private long _seed;

    /// <summary>Makes a menu.</summary>
    /// <param name="run">Where it reads and writes.</param>
    /// <param name="scenarios">The scenarios, in order.</param>
    public ScenarioMenu(Invocation run, IReadOnlyList<Scenario> scenarios, ScenarioPlayer player)
    {
        _run = run;
        _player = player;
        _scenarios = scenarios;
        _editor = new LineEditor(run.Host, new LineHistory(), static (_, cursor) => new Completion(cursor, []));
        _labels = ScenarioLibrary.Labels(scenarios);
    }

    private Scenario Chosen => _scenarios[_chosen!.Value];

    /// <summary>Asks and runs until the end.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        List();
        while (await AskAsync(cancellation) is { } answer)
        {
            try
            {
                if (!await DoAsync(answer, cancellation))
                {
                    return;
                }
            }
            catch (Exception failure) when (failure is CommandException or LabException)
            {
                // One scenario cannot run here; there are others.
                _run.Terminal.Complain(failure.Message, (failure as CommandException)?.Advice);
            }
        }
    }

    private void List() => ScenarioListPrinter.PrintChoices(_run.Terminal, _scenarios);

    /// <summary>Asks what to do.</summary>
    /// <returns>The answer, or null where there is none any more.</returns>
    private async Task<string?> AskAsync(CancellationToken cancellation)
    {
        List<string> choices = ["a number"];
        if (_chosen is not null)
        {
            choices.Add("n the next one");
            choices.Add("a again with another seed");
            if (Chosen.Off is { } off)
            {
                choices.Add($"o without what makes it hold ({off})");
            }
        }

        choices.Add("l the list");
        choices.Add("q quit");
        _run.Terminal.Line();
        if (_run.Host is { Keyboard: not null, OutputIsTerminal: true })
        {
            // The editor gets Ctrl+C as a key. A read of standard input could not be interrupted, and would take the shell's next line.
            _run.Terminal.Wrapped(string.Join(", ", choices));
            string? line = _editor.ReadLine("menu> ");
            return _editor.WasCancelled ? null : line?.Trim();
        }

        _run.Terminal.Prompt($"{string.Join(", ", choices)}: ");
        string? answer = await Task.Run(_run.Host.In.ReadLine, cancellation).WaitAsync(cancellation);
        if (_run.Host.Keyboard is null || answer is null)
        {
            // The answer came without an echoed line feed.
            _run.Terminal.Line();
        }

        return answer?.Trim();
    }

    /// <summary>Carries out an answer.</summary>
    /// <returns>Whether to go on.</returns>
    private async Task<bool> DoAsync(string answer, CancellationToken cancellation)
    {
        switch (answer.ToLowerInvariant())
        {
            case "":
                return true;
            case "q" or "quit" or "exit":
                return false;
            case "l" or "list":
                List();
                return true;
            case "n" or "next" when _chosen is { } chosen:
                return chosen + 1 < _scenarios.Count
                    ? await ChooseAsync(chosen + 1, cancellation)
                    : throw CommandException.Usage("that was the last one");
            case "a" or "again" when _chosen is not null:
                _seed++;
                return await PlayAsync(isOff: false, cancellation);
            case "o" or "off" when _chosen is not null:
                return Chosen.Off is not null
                    ? await PlayAsync(isOff: true, cancellation)
                    : throw CommandException.Usage($"{Chosen.Name} has no key 'off'", "raft scenario run --set and --break do it by hand");
            default:
                return await ChooseAsync(Find(answer), cancellation);
        }
    }

    private int Find(string answer)
    {
        string wanted = answer.ToLowerInvariant();
        for (int i = 0; i < _scenarios.Count; i++)
        {
            if (_labels[i] == wanted || _scenarios[i].Name == wanted)
            {
                return i;
            }
        }

        string[] same = [.. _labels.Where(label => label.TrimEnd(['a', 'b', 'c', 'd']) == wanted)];
        throw CommandException.Usage(same.Length > 0
            ? $"there are {string.Join(" and ", same)}: choose one of them"
            : $"there is no choice '{Terminal.Clean(answer)}'; enter l to list the choices");
    }

    private Task<bool> ChooseAsync(int place, CancellationToken cancellation)
    {
        _chosen = place;
        _seed = Chosen.Seed;
        return PlayAsync(isOff: false, cancellation);
    }

    private async Task<bool> PlayAsync(bool isOff, CancellationToken cancellation)
    {
        Scenario scenario = ScenarioChanges.Apply(Chosen, isOff, []);
        if (!isOff)
        {
            _run.Terminal.Lines(scenario.Lesson);
            _run.Terminal.Line();
        }

        await _player.RunAsync(scenario, new ScenarioRequest(scenario.Text, _seed, isOff), null, cancellation);
        return true;
    }
}
