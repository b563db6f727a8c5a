namespace RaftOrleans.Library;

/// <summary>Tells the exceptions that code of the application throws on every node from those that only this machine may have caused.</summary>
internal static class ApplicationFailures
{
    /// <summary>What .NET says of an array that no machine can have. It is an <see cref="OutOfMemoryException"/> all the same.</summary>
    private static readonly string ImpossibleArray = ProvokeImpossibleArray();

    /// <summary>Whether other nodes may not have thrown the same: this one lacks memory, stack, or a part of the program.</summary>
    public static bool IsOfThisMachine(Exception failure) => failure switch
    {
        OutOfMemoryException => failure.GetType() != typeof(OutOfMemoryException) || failure.Message != ImpossibleArray,
        InsufficientExecutionStackException or TypeLoadException or MissingMemberException or FileLoadException or BadImageFormatException => true,
        FileNotFoundException { FileName: { } file } => file.Contains("PublicKeyToken=", StringComparison.Ordinal),
        TypeInitializationException { InnerException: { } cause } => IsOfThisMachine(cause),
        _ => false,
    };

    /// <summary>The message of an exception, which is code of the application, too.</summary>
    public static string MessageOf(Exception failure)
    {
        try
        {
            return failure.Message;
        }
        catch (Exception)
        {
            return failure.GetType().Name;
        }
    }

    private static string ProvokeImpossibleArray()
    {
        try
        {
            GC.KeepAlive(new byte[int.MaxValue]);
            return "";
        }
        catch (Exception refusal)
        {
            return refusal.Message;
        }
    }
}
