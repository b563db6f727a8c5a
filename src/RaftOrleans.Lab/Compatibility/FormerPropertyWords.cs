namespace RaftOrleans.Lab;

public abstract partial record ScenarioFact
{
    public sealed partial record IsViolated
    {
        /// <summary>The property in lowercase words: <c>election safety</c>.</summary>
        [Obsolete("Texts call a property by its name, which ToString gives.")]
        public static string InWords(SafetyProperty property) => string.Concat($"{property}".Select(static (letter, place) =>
            (place > 0 && char.IsAsciiLetterUpper(letter) ? " " : "") + char.ToLowerInvariant(letter)));
    }
}
