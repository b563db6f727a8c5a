using System.Globalization;

namespace RaftOrleans.Library;

/// <summary>Lets code of the application parse, format and word its exceptions in the same way on every machine.</summary>
/// <remarks>Setting a culture allocates a new execution context. So each thread keeps the last one that it has made, and uses it again.</remarks>
/// <param name="before">Null while the flow of the context is suppressed.</param>
internal readonly ref struct InvariantCulture(ExecutionContext? before, CultureInfo culture, CultureInfo language)
{
    [ThreadStatic]
    private static (ExecutionContext? Before, ExecutionContext? Invariant) _last;

    public static InvariantCulture Enter()
    {
        ExecutionContext? before = ExecutionContext.Capture();
        InvariantCulture entered = new(before, CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
        if (before is not null && before == _last.Before)
        {
            ExecutionContext.Restore(_last.Invariant!);
        }
        else
        {
            CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
            _last = (before, ExecutionContext.Capture());
        }

        return entered;
    }

    public void Dispose()
    {
        if (before is null)
        {
            (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (culture, language);
        }
        else
        {
            ExecutionContext.Restore(before);
        }
    }
}
