namespace RaftOrleans.Lab;

/// <summary>Gives each command of a run its own text: a to z, then aa, ab and so on. Letters are not mistaken for positions.</summary>
internal sealed class CommandSource(DeterministicRandom random)
{
    private const int Letters = 26;

    private int _count;

    /// <summary>The size to which random letters fill the next commands; 0 for none.</summary>
    public int Size { get; set; }

    public string Next()
    {
        string name = "";
        for (int rest = ++_count; rest > 0; rest = (rest - 1) / Letters)
        {
            name = Letter((rest - 1) % Letters) + name;
        }

        if (Size == 0)
        {
            return name;
        }

        char[] filling = [.. Enumerable.Range(0, Size - name.Length - 1).Select(_ => Letter(random.NextInt32(Letters)))];
        return $"{name}-{new string(filling)}";
    }

    private static char Letter(int number) => (char)('a' + number);
}
