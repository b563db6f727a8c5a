using System.Text;

namespace RaftOrleans.Library;

/// <content>
/// Versions of the application. The log holds the words that all nodes know. Every node, old or new, refuses a command with another word, so
/// none of them has to understand it. A node that lacks an agreed word stops, and so does one whose build the
/// <see cref="StoredContract"/> refuses.
/// </content>
internal sealed partial class TypedMachine<TState>
{
    public ContractRules Rules { get; init; } = ContractRules.Correct;

    /// <summary>A build with other initializers replays the entries before the first contract on its own state.</summary>
    bool IComparableStateMachine.IsStored => (!_isNew || _agreed?.Contract is not null) && Objection is null;

    public string? Objection => Model.ReloadRefusal ?? _verdict.Objection;

    public bool GuardsPast => Rules.GuardsPast;

    /// <summary>Whether there is an objection, and the log on the node's disk has not shown the rollback that lifts it.</summary>
    private bool MayMisread => _verdict.Objection is not null && _agreed!.Revision > _previewedRevision;

    private NodeWords Vocabulary => new([.. Model.KnownWords.Order(StringComparer.Ordinal)], _agreed)
    {
        Removed = Model.RemovedWords is [] ? null : Model.RemovedWords,
        Contract = Model.Contract,
        Start = _isNew && _agreed?.Contract is null ? Model.Start : null,
    };

    public string? Preview(IEnumerable<ReadOnlyMemory<byte>> commands)
    {
        (ContractVerdict verdict, long revision) = (_verdict, _agreed?.Revision ?? 0);
        foreach (ReadOnlyMemory<byte> command in commands)
        {
            if (MessageBytes.TryRead(command, out TypedMessage message) && message.Name == TypedWords.Agree
                && AgreedWords.Read(message.Json) is var next && next.Revision == revision + 1)
            {
                (verdict, revision) = (Judge(verdict, next), next.Revision);
            }
        }

        _previewedRevision = verdict.Objection is null ? revision : 0;
        return verdict.Objection;
    }

    /// <summary>A node that skipped a message of another version, or a part of it, would differ from the others.</summary>
    private static NewerVersionException Unknown(string message) => Model.Contract.Types[Model.Contract.State].HasRemoved(message)
        ? new($"the message '{message}' of the state machine '{Model.Name}' was removed in this version, but the log still holds it; keep its handler until all nodes have a later snapshot")
        : new($"the message '{message}' of the state machine '{Model.Name}' is not known here, so a newer version of the application has sent it; update this silo");

    /// <summary>The contract does not cover these data: the build is a rollback, or the group or the type has no contract.</summary>
    private static NewerVersionException Unreadable(string subject, string why, string remedy = "declare it as before") => new(
        $"{subject} of the state machine '{Model.Name}' {why} here. If this version has renamed, changed or removed that, {remedy}."
        + " Otherwise a newer version of the application has written it; update this silo");

    private static object Read(MessageHandler<TState> handler, ValueReader reader) => ReadWhole(reader, Model.Values.Messages.Of(handler.Message), handler.Name);

    /// <param name="message">The name of the message; null for a state.</param>
    /// <exception cref="NewerVersionException">This version would drop or change a part of it.</exception>
    private static object ReadWhole(ValueReader reader, Shape shape, string? message)
    {
        string why = "";
        try
        {
            object value = reader.ReadRoot(shape);
            if (reader is { UnknownValue: null, UnknownMember: null })
            {
                return value;
            }
        }
        catch (ValueException failure)
        {
            why = $"cannot be read ({failure.Message})";
        }

        string subject = message is null ? "the snapshot" : $"the message '{message}'";
        throw reader.UnknownValue is { } unknown ? Unreadable(subject, $"has {unknown}, which is not known")
            : reader.UnknownMember is { } member ? Unreadable(
                subject, $"has {member}, which is not known", "keep the stored name by [JsonPropertyName], or name the property by [RemovedProperties] to drop its values")
            : Unreadable(subject, why);
    }

    /// <exception cref="NewerVersionException">The contract in an agreement refuses this build.</exception>
    private ContractVerdict Judge(ContractVerdict verdict, AgreedWords? agreed) =>
        Rules.RefusesBuilds && agreed?.Contract is { } recorded ? verdict.After(recorded, Model.Contract) : verdict;

    /// <summary>Replaces the agreed words, unless another agreement has come between.</summary>
    private byte[] Agree(ReadOnlyMemory<byte> json)
    {
        AgreedWords next = AgreedWords.Read(json);
        bool follows = next.Revision == (_agreed?.Revision ?? 0) + 1;
        _verdict = Judge(_verdict, follows ? next : null);
        if (follows && _isNew && Rules.BeginsWithStoredState && next.Start is { } start && start != Model.Start)
        {
            (_state, _checked, _exactBytes) = (ReadState(Encoding.UTF8.GetBytes(start)), null, null);
        }

        UseOrdinalOrder();
        Use(follows ? next.After(_agreed) : _agreed);
        return HandlerAnswer.Of(follows);
    }

    private void Use(AgreedWords? agreed) =>
        (_agreed, _earlier, _knowsOnlyAgreedWords) = (agreed, null, agreed is not null && Model.KnownWords.All(agreed.Has));

    private ValueReader OpenCommand(ReadOnlyMemory<byte> json) =>
        Model.OpenCommand(json, _earlier ??= new EarlierCollections(_agreed?.Contract, Model.Contract));

    /// <summary>Reads a command; null if it has a word that is not agreed on.</summary>
    /// <exception cref="NewerVersionException">The other nodes apply it, and this one cannot.</exception>
    private (MessageHandler<TState> Handler, object Command)? ReadAgreed(TypedMessage message)
    {
        if (_agreed is null ? message.Form.HasFlag(MessageForm.AfterAgreement) : !_agreed.Has(message.Name))
        {
            return null;
        }

        MessageHandler<TState> handler = Model.Handlers.Find(message.Name, isQuery: false) ?? throw Unknown(message.Name);
        if (_agreed is null)
        {
            return (handler, Read(handler, new ValueReader(Model.Values.Messages, message.Json)));
        }

        // Outside of a rollout, no word needs to be looked at.
        if (_knowsOnlyAgreedWords && ReadOwn(handler, message.Json) is { } own)
        {
            return (handler, own);
        }

        ValueReader reader = OpenCommand(message.Json);
        reader.UsedWords = [];
        try
        {
            object command = Read(handler, reader);
            return AreAgreed() ? (handler, command) : null;
        }
        catch (NewerVersionException) when (!AreAgreed())
        {
            return null;
        }

        bool AreAgreed() => TypedModel<TState>.Qualify(message.Name, reader.UsedWords).All(_agreed.Has);
    }

    /// <summary>Reads a command that has nothing of another version; otherwise returns null.</summary>
    private object? ReadOwn(MessageHandler<TState> handler, ReadOnlyMemory<byte> json)
    {
        try
        {
            ValueReader reader = OpenCommand(json);
            object command = reader.ReadRoot(Model.Values.Messages.Of(handler.Message));
            return reader is { HasForeignMembers: false, UnknownValue: null } ? command : null;
        }
        catch (ValueException)
        {
            return null;
        }
    }
}
