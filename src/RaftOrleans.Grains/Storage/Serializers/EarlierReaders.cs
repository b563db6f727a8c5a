using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Reads the states that do not name their serializer: those of releases before 0.6.0, and imported ones.</summary>
/// <remarks>
/// Before version 8 of a cluster, the usual serializer wrote every state. In version 8, a chosen serializer marked each state that
/// the usual one could have written. So the bytes tell their writer: the usual one has the metadata, the nulls and the scalars, and the
/// chosen one has the rest. Today's class and settings never pick a reader. They only stop a read where they contradict the bytes.
/// </remarks>
/// <param name="json">Orleans' JSON serializer, if it is the application's default.</param>
/// <param name="hasAlwaysIgnoredChoice">Whether the cluster has never had version 8.</param>
internal sealed class EarlierReaders(SerializerChoice choice, DefaultJson? json, Func<bool> hasAlwaysIgnoredChoice)
{
    /// <summary>The value of the setting that names the usual serializer.</summary>
    public const string UsualKey = "Default";

    private const string Setting = nameof(RaftGrainStorageOptions.EarlierSerializerKey);

    private IGrainStorageSerializer Usual => choice.Usual.Serializer;

    /// <summary>Null unless the usual serializer is Orleans' JSON with the settings that the application has registered.</summary>
    private DefaultJson? UsualJson => json?.Serializer == Usual ? json : null;

    private bool SettingNamesUsual => UsualKey.Equals(choice.EarlierKey, StringComparison.OrdinalIgnoreCase);

    /// <summary>For a state with the mark of 0.5.0.</summary>
    /// <exception cref="OrleansConfigurationException">No serializer is known to have written it.</exception>
    public IGrainStorageSerializer ForChosenMark(ReadOnlySpan<byte> bytes)
    {
        if (FindChosen(JsonShapes.Of(bytes)) is { } chosen)
        {
            return chosen;
        }

        // An application may have moved its serializer from the key to the options, or made it the default.
        bool mayHaveMoved = choice.MissingKey is null && UsualJson is null;
        return mayHaveMoved ? Usual : throw Undecided(WhyNoChosen());
    }

    /// <summary>For a state without any mark.</summary>
    /// <exception cref="OrleansConfigurationException">The stored facts do not tell.</exception>
    public IGrainStorageSerializer ForUnmarked(ReadOnlySpan<byte> bytes, Type type)
    {
        JsonShape shape = JsonShapes.Of(bytes);
        if (shape == JsonShape.Typed)
        {
            bool hasBeenReplaced = Usual is SystemTextJsonGrainStorageSerializer or OrleansGrainStorageSerializer;
            return hasBeenReplaced ? choice.OrleansJson : Usual;
        }

        if (Usual is not JsonGrainStorageSerializer)
        {
            return ForEither("the storage's default serializer could have written any bytes");
        }

        bool mayBeUsual = shape != JsonShape.NotJson && UsualJson?.MayWrite(type, shape) != false;
        return (shape, mayBeUsual) switch
        {
            (JsonShape.Metadata or JsonShape.Null, _) or (JsonShape.Scalar, true) => Usual,
            (JsonShape.Scalar, false) => ForEither("it is a single value, but the default serializer does not write its class as one"),
            (_, true) => ForEither("the default serializer writes its class without $type too"),
            _ => ForOtherThanUsual(bytes, type, shape),
        };
    }

    /// <summary>For bytes that both the usual and a chosen serializer may have written.</summary>
    private IGrainStorageSerializer ForEither(string doubt)
    {
        if (FromSetting() is { } named)
        {
            return named;
        }

        return SettingNamesUsual || choice.Chosen is null || hasAlwaysIgnoredChoice() ? Usual : throw Undecided(doubt);
    }

    /// <summary>For bytes that Orleans' JSON serializer does not write.</summary>
    private IGrainStorageSerializer ForOtherThanUsual(ReadOnlySpan<byte> bytes, Type type, JsonShape shape)
    {
        if (SettingNamesUsual && shape != JsonShape.NotJson)
        {
            return Usual;
        }

        if (FindChosen(shape) is { } chosen)
        {
            return chosen;
        }

        if (choice.MissingKey is not null || shape == JsonShape.NotJson)
        {
            throw Undecided(WhyNoChosen());
        }

        // Users import such JSON for the default serializer. But it may also be left by a key that the application has dropped.
        return UsualJson!.Members.FindIn(bytes, type) is [var lost, ..]
            ? throw Undecided($"the default serializer has not written it, and would drop its member '{lost.Member}'")
            : Usual;
    }

    private IGrainStorageSerializer? FindChosen(JsonShape shape)
    {
        IGrainStorageSerializer? chosen = FromSetting() ?? choice.Chosen?.Serializer;
        bool isOtherFormat = shape == JsonShape.NotJson
            ? chosen is JsonGrainStorageSerializer or SystemTextJsonGrainStorageSerializer
            : chosen is OrleansGrainStorageSerializer;
        return isOtherFormat ? throw Undecided($"it does not have the format of {chosen!.GetType().Name}") : chosen;
    }

    private IGrainStorageSerializer? FromSetting()
    {
        if (string.IsNullOrEmpty(choice.EarlierKey) || SettingNamesUsual)
        {
            return null;
        }

        return choice.FindKeyed(choice.EarlierKey) ?? throw new OrleansConfigurationException(
            $"{Setting} of grain storage '{choice.Storage}' is '{choice.EarlierKey}', but no"
            + $" {nameof(IGrainStorageSerializer)} has that key;"
            + " register it with AddKeyedSingleton");
    }

    private string WhyNoChosen() => choice.MissingKey is { } key
        ? $"the default serializer has not written it, and no {nameof(IGrainStorageSerializer)} has the"
            + $" {SerializerChoice.KeySetting} '{key}'"
        : $"the default serializer has not written it, and the storage has no {SerializerChoice.KeySetting}";

    private OrleansConfigurationException Undecided(string cause) => new(
        $"a state in grain storage '{choice.Storage}' does not name its serializer and cannot be read, because {cause}; register the"
        + $" serializer that wrote it with AddKeyedSingleton, and set {Setting} of the storage to its key, or to"
        + $" '{UsualKey}' for the default one");
}
