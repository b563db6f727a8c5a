using System.Runtime.CompilerServices;

namespace RaftOrleans.Lab;

/// <summary>
/// Some members moved from <see cref="ILab"/> and <see cref="ILabGroup"/> to their base interfaces. The runtime does not look for them there,
/// so both interfaces declare them, and the default of each calls the other. A class implements either one.
/// </summary>
internal static class MovedMember
{
    /// <summary>More than a chain of decorators reaches, and far less than overflows a stack.</summary>
    private const int MaxDepth = 100;

    [ThreadStatic]
    private static int _depth;

    /// <summary>Calls the base interface. If the class implements neither member, the two defaults would call each other for ever.</summary>
    /// <exception cref="MissingMethodException">The class implements neither.</exception>
    public static T Call<T>(object target, Func<T> call, [CallerMemberName] string member = "")
    {
        if (_depth >= MaxDepth)
        {
            throw new MissingMethodException($"{target.GetType()} must implement {member}.");
        }

        _depth++;
        try
        {
            return call();
        }
        finally
        {
            _depth--;
        }
    }
}
