using System.CommandLine;
using System.CommandLine.Parsing;

namespace RaftOrleans.Client;

/// <summary>
/// Warns of options without effect. An option of a command counts when the command reads it, and an option of the connection when a connection
/// uses it. Only the options of this command line are known here, so variables and the defaults of the interactive mode cause no warning.
/// </summary>
internal sealed class OptionUse(ParseResult parsed, GlobalOptions globals, Terminal terminal)
{
    private readonly Lock _lock = new();
    private readonly List<Option> _unused = [.. GivenIn(parsed.CommandResult)];

    /// <summary>The command has read an option. A look at an option of the connection is no use of it.</summary>
    public void NoteRead(Option option)
    {
        if (!globals.OfConnection.Contains(option))
        {
            NoteUsed(option);
        }
    }

    public void NoteUsed(params IEnumerable<Option> options) => Take(options);

    /// <summary>The command opens a connection. The warning comes now, because the ignored option may be why that fails.</summary>
    public void NoteConnection(bool isToGateway)
    {
        NoteUsed([globals.Timeout, .. isToGateway ? globals.OfGateway : globals.OfServer]);
        Warn(isToGateway ? "with --gateway" : "without --gateway", [.. globals.OfServer, .. globals.OfGateway]);
    }

    /// <summary>Warns of options if the condition holds. Call it before the command reads them.</summary>
    /// <param name="reason">Completes "has no effect".</param>
    public void WarnIf(bool haveNoEffect, string reason, params IEnumerable<Option> options) => Warn(reason, haveNoEffect ? options : []);

    /// <summary>The command has come to its end, so it will read nothing more.</summary>
    public void WarnOfUnused()
    {
        Warn("here, because the command has used no host", [.. globals.OfServer, .. globals.OfGateway, globals.Timeout]);
        Warn("here, because the command is not about one group of a host", [globals.Group]);
        Warn("with these arguments; the command's --help says what each option needs", GivenIn(parsed.CommandResult));
    }

    private static IEnumerable<Option> GivenIn(CommandResult? command) => command is null ? [] : GivenIn(command.Parent as CommandResult)
        .Concat(command.Children.OfType<OptionResult>().Where(static result => !result.Implicit).Select(static result => result.Option));

    private void Warn(string reason, IEnumerable<Option> options)
    {
        // Only names: a value may be a token or a secret.
        if (Take(options) is { Length: > 0 } names)
        {
            terminal.Warn($"{string.Join(", ", names)} {(names.Length == 1 ? "has" : "have")} no effect {reason}");
        }
    }

    private string[] Take(IEnumerable<Option> options)
    {
        lock (_lock)
        {
            return [.. options.Where(_unused.Remove).Select(static option => option.Name)];
        }
    }
}
