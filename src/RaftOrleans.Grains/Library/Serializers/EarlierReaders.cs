using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Reads the states that do not name their serializer: those of releases before 0.6.0, and imported ones.</summary>
/// <remarks>
/// Before version 8 of a cluster, the usual serializer wrote every state. In version 8, a chosen serializer marked each state that
/// the usual one could have written. So the bytes tell their writer: the usual one has the metadata, the nulls and the scalars, and the
/// chosen one has the rest. Today's class and settings never pick a reader. They only stop a read where they contradict the bytes.
/// </remarks>
/// <param name="hasAlwaysIgnoredChoice">Whether the cluster has never had version 8.</param>
internal sealed class EarlierReaders(SerializerChoice choice, FormCatalog catalog, Func<bool> hasAlwaysIgnoredChoice)
{
    /// <summary>The value of the setting that names the usual serializer.</summary>
    public const string UsualKey = "Default";

    private const string NoChosen = $"the default serializer has not written it, and the storage has no {SerializerChoice.KeySetting}";
    private const string Setting = nameof(RaftGrainStorageOptions.EarlierSerializerKey);

    private readonly OnlySettable _settable = new(catalog);

    private IGrainStorageSerializer Usual => choice.Usual.Serializer;

    /// <summary>Whether the usual serializer is Orleans' JSON with the settings that the application has registered.</summary>
    private bool IsUsualJson => Usual is JsonGrainStorageSerializer && choice.Usual.Mark.IsDefault;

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
        return IsUsualJson ? throw Undecided(NoChosen) : Usual;
    }

    /// <summary>For a state without any mark.</summary>
    /// <exception cref="OrleansConfigurationException">The stored facts do not tell.</exception>
    public IGrainStorageSerializer ForUnmarked(ReadOnlyMemory<byte> bytes, Type type)
    {
        JsonShape shape = JsonShapes.Of(bytes.Span);
        if (shape == JsonShape.Typed)
        {
            bool hasBeenReplaced = Usual is SystemTextJsonGrainStorageSerializer or OrleansGrainStorageSerializer;
            return hasBeenReplaced ? choice.ReaderOf(StateMark.OrleansJson)! : Usual;
        }

        if (Usual is not JsonGrainStorageSerializer)
        {
            return ForEither("the storage's default serializer could have written any bytes");
        }

        bool mayBeUsual = shape != JsonShape.NotJson && (!IsUsualJson || MayWrite(type, shape));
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
    private IGrainStorageSerializer ForOtherThanUsual(ReadOnlyMemory<byte> bytes, Type type, JsonShape shape)
    {
        if (SettingNamesUsual && shape != JsonShape.NotJson)
        {
            return Usual;
        }

        if (FindChosen(shape) is { } chosen)
        {
            return chosen;
        }

        if (shape == JsonShape.NotJson)
        {
            throw Undecided(NoChosen);
        }

        // Users import such JSON for the default serializer. But it may also be left by a key that the application has dropped.
        JsonSerializer strict = JsonSerializer.Create(catalog.Settings);
        (strict.MissingMemberHandling, strict.ContractResolver) = (MissingMemberHandling.Error, _settable);
        try
        {
            strict.Deserialize(new StreamReader(new BinaryData(bytes).ToStream()), type);
            return Usual;
        }
        catch (JsonSerializationException failure)
        {
            throw Undecided($"the default serializer has not written it, and would drop a part: {failure.Message}");
        }
    }

    /// <summary>Whether Orleans' JSON can give a state of this class that shape. It looks at no instance.</summary>
    private bool MayWrite(Type type, JsonShape shape)
    {
        bool namesObjects = catalog.Labels.HasFlag(TypeNameHandling.Objects)
            || (catalog.Ids.HasFlag(PreserveReferencesHandling.Objects) && !type.IsValueType);
        try
        {
            return catalog.ContractOf(type) switch
            {
                { InternalConverter: not null } or JsonContainerContract { ItemConverter: not null } => true,
                JsonContract contract when catalog.HasConverter(contract) => true,
                JsonPrimitiveContract => shape == JsonShape.Scalar,
                JsonArrayContract => shape == JsonShape.Array && !catalog.Labels.HasFlag(TypeNameHandling.Arrays),
                _ => shape == JsonShape.Object && !namesObjects,
            };
        }
        catch (JsonException)
        {
            // It rejects the class itself, as for two members of one name, so it writes no such state.
            return false;
        }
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

    private OrleansConfigurationException Undecided(string cause) => new(
        $"a state in grain storage '{choice.Storage}' does not name its serializer and cannot be read, because {cause}; register the"
        + $" serializer that wrote it with AddKeyedSingleton, and set {Setting} of the storage to its key, or to"
        + $" '{UsualKey}' for the default one");

    /// <summary>Hides the members that hold a value, but which Orleans' JSON skips without a word because it cannot set them.</summary>
    private sealed class OnlySettable(FormCatalog catalog) : DefaultContractResolver
    {
        protected override JsonContract CreateContract(Type objectType)
        {
            if (catalog.ContractOf(objectType) is not JsonObjectContract own)
            {
                return catalog.ContractOf(objectType);
            }

            JsonObjectContract settable = CreateObjectContract(objectType);
            settable.MissingMemberHandling =
                catalog.HasConverter(own) || own.ExtensionDataSetter is not null ? MissingMemberHandling.Ignore : null;
            settable.Properties.Clear();
            own.Properties.Where(one => !one.Ignored && !IsSkipped(one)).ToList().ForEach(settable.Properties.Add);
            return settable;

            bool IsSkipped(JsonProperty one) => !one.Writable && (one.PropertyType!.IsValueType || one.PropertyType == typeof(string))
                && own.CreatorParameters.GetClosestMatchProperty(one.PropertyName!) is null
                && Array.Exists(catalog.LayoutOf(objectType).Slots, slot => slot.Name == one.PropertyName);
        }
    }
}
