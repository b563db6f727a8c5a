using System.Globalization;

namespace RaftOrleans.Silo;

/// <summary>
/// Fills objects with what users wrote. An error names source, key, value and what is allowed, and reading continues, so that users get all
/// errors at once. Keys that no object has are misspelt.
/// </summary>
internal sealed class SettingsReader(IConfigurationRoot raw)
{
    private readonly SortedSet<string> _known = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _passed = [];

    /// <summary>Everything that is wrong so far, a line each.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>The keys that have been read or accepted.</summary>
    public IReadOnlySet<string> Known => _known;

    /// <summary>Sets the properties of an object that holds the defaults.</summary>
    /// <returns>The same object.</returns>
    public T Read<T>(T settings, string section = "")
        where T : class
    {
        foreach (Setting setting in Setting.Of(settings, section))
        {
            object? fallback = setting.Property.GetValue(setting.Owner);
            Type type = setting.Property.PropertyType;
            object? value = setting.About.IsList
                ? ReadList(setting, type.GenericTypeArguments[0], fallback)
                : Read(setting.Key, type, setting.About, fallback);
            setting.Property.SetValue(setting.Owner, value);
        }

        return settings;
    }

    /// <summary>The numbers that users give below a key, in order: the places of a list.</summary>
    public IReadOnlyList<int> Places(string section) =>
    [
        .. raw.GetSection(section).GetChildren()
            .Where(static child => int.TryParse(child.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            .Select(static child => int.Parse(child.Key, CultureInfo.InvariantCulture))
            .Order(),
    ];

    /// <summary>Whether users give an empty list.</summary>
    public bool IsEmptyList(string key)
    {
        bool isEmpty = raw.Find(key) is { IsEmptyList: true };
        if (isEmpty)
        {
            _known.Add(key);
        }

        return isEmpty;
    }

    /// <summary>Accepts these keys, because the library reads them.</summary>
    public void Accept(IEnumerable<string> keys) => _known.UnionWith(keys);

    /// <summary>Accepts everything below these keys, because Orleans or .NET reads it.</summary>
    public void Pass(params string[] sections) => _passed.AddRange(sections);

    public void Refuse(string key, string allowed, bool isSecret = false) => Errors.Add(raw.Find(key) is not { } setting
        ? $"{key} is not given; it must be {allowed}"
        : $"{setting.Subject} is {(isSecret ? "invalid" : $"'{setting.Value}'")}; it must be {allowed}");

    /// <summary>Notes an error behind the strongest place that gives one of these settings, so a user's value before a preset.</summary>
    public void Report(string error, params IEnumerable<string> keys)
    {
        RawSetting? blamed = raw.Providers.OfType<SettingsProvider>().Reverse()
            .SelectMany(place => keys.Select(place.Find)).OfType<RawSetting>().FirstOrDefault();
        Errors.Add(blamed is null ? error : $"{blamed.Source}: {error}");
    }

    /// <summary>Notes every setting that no object has.</summary>
    public void RefuseUnknown()
    {
        foreach (RawSetting setting in raw.All())
        {
            bool isPassed = _passed.Exists(section => setting.Key.StartsWith(section + ":", StringComparison.OrdinalIgnoreCase));
            if (isPassed || _known.Contains(setting.Key))
            {
                continue;
            }

            List<string> below = [.. KnownBelow(setting.Key)];
            if (below.Count > 0 || _passed.Contains(setting.Key, StringComparer.OrdinalIgnoreCase))
            {
                Refuse(setting.Key, $"a section{(below.Count > 0 ? $" with {string.Join(", ", below)}" : "")}");
            }
            else
            {
                string meant = Spelling.Nearest(setting.Key, _known) is { } nearest
                    ? $"did you mean {nearest}?"
                    : $"the known settings are {KnownNear(setting.Key)}";
                Errors.Add($"{setting.Subject} is not a setting; {meant}");
            }
        }
    }

    private object? ReadList(Setting setting, Type type, object? fallback)
    {
        IReadOnlyList<int> places = Places(setting.Key);
        if (places.Count == 0 && !IsEmptyList(setting.Key))
        {
            _known.Add($"{setting.Key}:0");
            return fallback;
        }

        Array list = Array.CreateInstance(type, places.Count);
        for (int i = 0; i < places.Count; i++)
        {
            string key = string.Create(CultureInfo.InvariantCulture, $"{setting.Key}:{places[i]}");
            list.SetValue(Read(key, type, setting.About, fallback: null), i);
        }

        return list;
    }

    private object? Read(string key, Type type, SettingAttribute about, object? fallback)
    {
        _known.Add(key);
        if (raw.Find(key) is not { } setting)
        {
            return fallback;
        }

        SettingFormat format = SettingFormat.Of(key, type, about);
        string allowed = format.Allowed;
        try
        {
            object? value = format.Read(setting.Value);
            if (format.IsInRange(value, about.Range))
            {
                return value;
            }

            allowed = value is TimeSpan ? about.Range! : allowed;
        }
        catch (Exception failure) when (failure is FormatException or OverflowException)
        {
            // The message below says what is allowed.
        }

        Refuse(key, allowed, about.IsSecret);
        return fallback;
    }

    private IEnumerable<string> KnownBelow(string section) =>
        _known.Where(key => key.StartsWith(section + ":", StringComparison.OrdinalIgnoreCase));

    private string KnownNear(string key)
    {
        List<string> near = [.. KnownBelow(key.Split(':')[0])];
        return string.Join(", ", near.Count > 0
            ? near
            : _known.Select(static known => known.Split(':')[0]).Except(_passed, StringComparer.OrdinalIgnoreCase).Concat(_passed));
    }
}
