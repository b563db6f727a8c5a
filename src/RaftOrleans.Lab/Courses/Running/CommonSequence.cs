namespace RaftOrleans.Lab;

/// <summary>The one sequence of commands that all nodes must apply. The first node that reaches a position decides its command.</summary>
/// <remarks>It outlasts all crashes, so a group that forgets an applied command fails as soon as it fills that position again.</remarks>
internal sealed class CommonSequence
{
    private readonly List<(string Command, CourseNode Node, long Index)> _decided = [];

    /// <summary>The highest position that any node has applied.</summary>
    public int Length => _decided.Count;

    /// <summary>The index of the entry that has decided a position.</summary>
    public long EntryAt(int position) => _decided[position - 1].Index;

    public string CommandAt(int position) => _decided[position - 1].Command;

    /// <summary>Says who has decided a position.</summary>
    public string Describe(int position)
    {
        (string command, CourseNode node, long index) = _decided[position - 1];
        return $"{node} applied {CourseWords.Quote(command)} there (entry {index})";
    }

    /// <summary>Judges a command that a node is about to apply.</summary>
    /// <returns>The rule that the node breaks, or null.</returns>
    public BrokenExpectation? Take(CourseNode node, CourseMachine machine, long index, string command)
    {
        if (index <= machine.LastEntry)
        {
            return new("each node applies its entries in order", $"{node} applies entry {index} after entry {machine.LastEntry}")
            {
                Entries = [index, machine.LastEntry],
            };
        }

        RaftLog log = node.Server.Core!.Log;
        for (long passed = Math.Max(machine.LastEntry + 1, log.FirstIndex); passed < index; passed++)
        {
            if (log[passed].Kind == EntryKind.Command)
            {
                return new("each node applies every command of its log", $"{node} skips entry {passed} and applies entry {index}")
                {
                    Entries = [passed, index],
                };
            }
        }

        int position = machine.Commands.Count + 1;
        if (position > Length)
        {
            _decided.Add((command, node, index));
        }
        else if (_decided[position - 1].Command != command)
        {
            return new(
                $"all nodes apply the same command at position {position}",
                $"{Describe(position)}, and now {node} applies {CourseWords.Quote(command)} (entry {index})")
            {
                Entries = [EntryAt(position), index],
            };
        }

        return null;
    }
}
