namespace RaftOrleans.Core;

/// <summary>Finds the word that a misspelt one stands for.</summary>
internal static class Spelling
{
    /// <summary>The nearest of some words, or null where none is near: more than a third of it would have to change.</summary>
    public static string? Nearest(string word, IEnumerable<string> words)
    {
        (string? Word, int Distance) best = (null, int.MaxValue);
        foreach (string candidate in words.Where(candidate => word.Length <= 2 * candidate.Length))
        {
            int distance = Distance(word.ToUpperInvariant(), candidate.ToUpperInvariant());
            if (distance < best.Distance && distance <= Math.Max(1, candidate.Length / 3))
            {
                best = (candidate, distance);
            }
        }

        return best.Word;
    }

    /// <summary>Ends the message about an unknown word: with the words that are near it or contain it, or else with all.</summary>
    internal static string Advice(string word, IReadOnlyList<string> words)
    {
        string[] longer = [.. words.Where(known => word.Length > 3 && known.Contains(word, StringComparison.OrdinalIgnoreCase))];
        string? near = longer.Length > 0 ? string.Join(" or ", longer) : Nearest(word, words);
        return near is null ? $"use one of {string.Join(", ", words)}" : $"did you mean {near}?";
    }

    /// <summary>How many letters have to be put in, taken out, replaced, or swapped with their neighbour.</summary>
    private static int Distance(string from, string to)
    {
        int[,] distance = new int[from.Length + 1, to.Length + 1];
        for (int i = 0; i <= from.Length; i++)
        {
            for (int j = 0; j <= to.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    distance[i, j] = i + j;
                    continue;
                }

                int replaced = distance[i - 1, j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                distance[i, j] = Math.Min(replaced, Math.Min(distance[i - 1, j], distance[i, j - 1]) + 1);
                if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                {
                    distance[i, j] = Math.Min(distance[i, j], distance[i - 2, j - 2] + 1);
                }
            }
        }

        return distance[from.Length, to.Length];
    }
}
