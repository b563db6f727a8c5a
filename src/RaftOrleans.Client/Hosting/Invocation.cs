using System.CommandLine;
using System.Numerics;

namespace RaftOrleans.Client;

/// <summary>One run of one command: its arguments, its connection and its output.</summary>
internal sealed class Invocation : IAsyncDisposable
{
    private readonly Lazy<ConnectionSettings> _settings;
    private readonly GlobalOptions _options;
    private RaftConnection? _connection;

    public Invocation(ConsoleHost host, Terminal terminal, GlobalOptions options, ParseResult parsed, ConnectionSettings? defaults)
    {
        Host = host;
        Terminal = terminal;
        Parsed = parsed;
        Use = new OptionUse(parsed, options, terminal);
        _options = options;
        NamesHost = options.NamesHost(parsed, defaults);
        _settings = new(() => options.Read(parsed, host.Variable, defaults));
    }

    public ConsoleHost Host { get; }

    public Terminal Terminal { get; }

    public ParseResult Parsed { get; }

    public OptionUse Use { get; }

    /// <summary>Whether a JSON document is wanted instead of text.</summary>
    public bool Json => Get(_options.Json);

    /// <summary>Prints text for people. With --json it prints nothing, because the output is one document.</summary>
    public Terminal Narration => field ??= Json ? new Terminal(new ConsoleHost { Out = TextWriter.Null, Error = TextWriter.Null }) : Terminal;

    /// <inheritdoc cref="ConnectionSettings.IsNamed"/>
    public bool NamesHost { get; }

    public ConnectionSettings Settings => _settings.Value;

    /// <summary>The chosen group, for a command that needs it outside a connection.</summary>
    public string Group
    {
        get
        {
            Use.NoteUsed(_options.Group);
            return Settings.Group;
        }
    }

    /// <summary>The sessions of the interactive mode, or null where this is the only command.</summary>
    public SessionKeeper? Sessions { get; init; }

    /// <summary>What a command that this one suggests needs to load the same variants; empty, or with a space in front.</summary>
    public string VariantsWords { get; set; } = "";

    /// <summary>The variants of the file that the command line names.</summary>
    public IReadOnlyList<string> NamedVariants { get; set; } = [];

    /// <summary>The one of them that a scenario runs although nothing names it, or null.</summary>
    public string? ImpliedVariant { get; set; }

    public TimeProvider Time => Host.Time;

    public T Get<T>(Argument<T> argument) => Parsed.GetValue(argument)!;

    /// <summary>The value of an option, or its default.</summary>
    public T? Get<T>(Option<T> option)
    {
        Use.NoteRead(option);
        return Parsed.GetValue(option);
    }

    /// <summary>The value of an option that has a range.</summary>
    /// <exception cref="CommandException">It is out of range.</exception>
    public T InRange<T>(Option<T> option, T least, T most)
        where T : struct, INumber<T>, IMinMaxValue<T> =>
        Check(option, Get(option), least, most);

    /// <summary>The value of an option that has a range, or null where the option is absent.</summary>
    /// <inheritdoc cref="InRange{T}(Option{T}, T, T)"/>
    public T? InRange<T>(Option<T?> option, T least, T most)
        where T : struct, INumber<T>, IMinMaxValue<T> =>
        Get(option) is { } value ? Check(option, value, least, most) : null;

    /// <summary>The duration that an option gives, or null where the option is absent.</summary>
    /// <inheritdoc cref="DurationArgument.Parse"/>
    public TimeSpan? Duration(Option<string?> option, string unit, string allowed, Predicate<TimeSpan>? isAllowed = null) =>
        Get(option) is { } text ? DurationArgument.Parse(option.Name, text, unit, allowed, isAllowed) : null;

    /// <summary>Whether the command line has the option, with or without a value.</summary>
    public bool IsGiven(Option option) => Parsed.GetResult(option) is { Implicit: false };

    /// <summary>The connection to the server, opened on first use.</summary>
    public async Task<RaftConnection> ConnectAsync(CancellationToken cancellation) => _connection ??= await OpenAsync(Settings, cancellation);

    /// <summary>The services of an Orleans client: at <c>--gateway</c>, or else at the gateway that the host names.</summary>
    public async Task<IServiceProvider> ConnectToGatewayAsync(CancellationToken cancellation)
    {
        if (Settings.Gateway is not null)
        {
            return (await ConnectAsync(cancellation)).GatewayServices!;
        }

        Use.NoteUsed(_options.OfServer);
        GatewayAnswer found = await HostGateway.FindAsync(Settings, Time, cancellation);
        ConnectionSettings settings = Settings with
        {
            Gateway = found.Gateway,
            ClusterId = IsGiven(_options.ClusterId) ? Settings.ClusterId : found.ClusterId,
            ServiceId = IsGiven(_options.ServiceId) ? Settings.ServiceId : found.ServiceId,
        };
        return await HostGateway.ConnectAsync(found, async () => _connection = await OpenAsync(settings, cancellation), cancellation);
    }

    /// <summary>The settings for the commands of the interactive mode, which may use any of them later.</summary>
    public ConnectionSettings HandOverSettings()
    {
        Use.NoteUsed(_options.OfConnection);
        Use.WarnOfUnused();
        return Settings;
    }

    /// <summary>Carries out a control of the group and prints the host's words.</summary>
    /// <param name="control">The last part of its route.</param>
    public async Task<int> ControlAsync(string control, object request, CancellationToken cancellation)
    {
        RaftConnection connection = await ConnectAsync(cancellation);
        Answer<ControlAnswer> answer = await new ElectionWait(this, connection).ControlAsync(control, request, cancellation);
        return Done(Terminal.Clean(answer.Value.Message), answer);
    }

    /// <summary>Prints a result: with --json the document, otherwise what <paramref name="tell"/> prints.</summary>
    /// <returns><see cref="ExitCode.Done"/>.</returns>
    public int Show<T>(T document, Action tell)
    {
        if (Json)
        {
            Terminal.Json(document);
        }
        else
        {
            tell();
        }

        return ExitCode.Done;
    }

    /// <summary>Prints an answer: with --json the host's document, otherwise what <paramref name="tell"/> prints of it.</summary>
    public int Show<T>(Answer<T> answer, Action<T> tell) => Show(answer.Document, () => tell(answer.Value));

    /// <summary>Gets a route and prints its answer.</summary>
    public async Task<int> ShowAsync<T>(string route, Action<T> tell, CancellationToken cancellation) =>
        Show(await (await ConnectAsync(cancellation)).GetAsync<T>(route, cancellation), tell);

    /// <summary>Prints an answer that is a success or a refusal.</summary>
    /// <param name="isSuccess">Which of them it is.</param>
    /// <param name="line">The line of a success, which may be a value.</param>
    /// <param name="refusal">The error message of a refusal.</param>
    /// <exception cref="CommandException">It is a refusal, and no document is wanted.</exception>
    public int Judge<T>(Answer<T> answer, bool isSuccess, string line, string refusal)
    {
        if (!isSuccess && !Json)
        {
            throw CommandException.Failed(refusal);
        }

        int exitCode = Show(answer.Document, () => Terminal.Verbatim(line));
        return isSuccess ? exitCode : ExitCode.Failed;
    }

    /// <summary>Prints that something was done: a line, or with --json the host's document.</summary>
    public int Done<T>(string line, Answer<T> answer) => Done(line, answer.Document);

    /// <summary>Prints that something was done: a line, or with --json a document.</summary>
    /// <param name="line">For people.</param>
    /// <param name="document">For programs.</param>
    /// <returns><see cref="ExitCode.Done"/>.</returns>
    public int Done<T>(string line, T document) => Show(document, () => Terminal.Line(line));

    private async Task<RaftConnection> OpenAsync(ConnectionSettings settings, CancellationToken cancellation)
    {
        Use.NoteConnection(isToGateway: settings.Gateway is not null);
        RaftConnection connection = await RaftConnection.OpenAsync(settings, Time, cancellation);
        connection.GroupUsed = () => Use.NoteUsed(_options.Group);
        return connection;
    }

    private static T Check<T>(Option option, T value, T least, T most)
        where T : struct, INumber<T>, IMinMaxValue<T> =>
        value >= least && value <= most
            ? value
            : throw CommandException.Usage(
                $"{option.Name} is {value}; it must be {least} {(most == T.MaxValue ? "or more" : $"to {most}")}");

    /// <summary>Closes the connection. The next use opens a new one.</summary>
    public async ValueTask DisconnectAsync()
    {
        if (Interlocked.Exchange(ref _connection, null) is { } connection)
        {
            await connection.DisposeAsync();
        }
    }

    public ValueTask DisposeAsync() => DisconnectAsync();
}
