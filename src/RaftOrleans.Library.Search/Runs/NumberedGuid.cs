namespace RaftOrleans.Library.Search;

/// <summary>Identities that are the same in every repetition of a run.</summary>
internal static class NumberedGuid
{
    public static Guid Of(int number) => new(number, 0, 0, new byte[8]);
}
