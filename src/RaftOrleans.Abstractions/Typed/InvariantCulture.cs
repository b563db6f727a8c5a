using System.Globalization;

namespace RaftOrleans;

/// <summary>Lets code of the application parse, format and word its exceptions in the same way on every machine.</summary>
internal readonly ref struct InvariantCulture(CultureInfo? culture, CultureInfo? language)
{
    public static InvariantCulture Enter()
    {
        // Setting a culture allocates, so it is left alone where it is right.
        CultureInfo invariant = CultureInfo.InvariantCulture;
        (CultureInfo culture, CultureInfo language) = (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
        InvariantCulture entered = new(ReferenceEquals(culture, invariant) ? null : culture, ReferenceEquals(language, invariant) ? null : language);
        entered.Set(invariant, invariant);
        return entered;
    }

    public void Dispose() => Set(culture, language);

    private void Set(CultureInfo? newCulture, CultureInfo? newLanguage)
    {
        if (culture is not null)
        {
            CultureInfo.CurrentCulture = newCulture!;
        }

        if (language is not null)
        {
            CultureInfo.CurrentUICulture = newLanguage!;
        }
    }
}
