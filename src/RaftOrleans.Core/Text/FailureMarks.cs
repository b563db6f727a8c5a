namespace RaftOrleans.Core;

/// <summary>Facts about exceptions whose types belong to .NET. They are in <see cref="Exception.Data"/>, which grain calls carry.</summary>
internal static class FailureMarks
{
    private const string NotApplied = "RaftOrleans.NotApplied";

    extension(Exception failure)
    {
        /// <summary>Whether a command that has timed out was certainly not applied.</summary>
        public bool IsNotApplied => failure.Data.Contains(NotApplied);

        public bool IsValueTooLarge => failure.Data.Contains(KeyValueFormat.TooLargeMark);

        public Exception AsNotApplied()
        {
            failure.Data[NotApplied] = true;
            return failure;
        }
    }
}
