using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>What the nodes of the user answered in a run. With it, programs repeat the run without those nodes.</summary>
/// <param name="Name">The command of the node, or the name of its class.</param>
/// <param name="Answers">The answers of all nodes in the order of the run, as JSON; after <see cref="Failed"/> why there was none.</param>
internal sealed record RecordedGuests(string Name, IReadOnlyList<string> Answers)
{
    public const string Failed = "!";

    /// <summary>Why it is invalid, or null; users can edit files.</summary>
    public string? WhyNot()
    {
        if (Name is null || Answers is null || Answers.Any(static answer => answer is null))
        {
            return "the name or an answer of its nodes is missing";
        }

        try
        {
            foreach (string answer in Answers.Where(static answer => !answer.StartsWith(Failed, StringComparison.Ordinal)))
            {
                Read(answer);
            }

            return null;
        }
        catch (GuestFailedException wrong)
        {
            return $"an answer of its nodes is invalid: {wrong.Message}";
        }
    }

    /// <summary>One node in place of all, which answers as recorded. In a run that goes another way, or on, it does nothing any more.</summary>
    public IGuestNode Replay() => new Answering(Answers);

    private static GuestOutput Read(string answer) => answer.StartsWith(Failed, StringComparison.Ordinal)
        ? throw new GuestFailedException(answer[Failed.Length..])
        : GuestJson.ReadOutput(Encoding.UTF8.GetBytes(answer));

    private sealed class Answering(IReadOnlyList<string> answers) : IGuestNode
    {
        private int _next;

        public GuestOutput Handle(GuestInput input) => _next < answers.Count ? Read(answers[_next++]) : new GuestOutput();
    }
}

/// <summary>Writes down what the nodes of a run answer.</summary>
/// <param name="keepsInputs">Whether the inputs are kept for <see cref="CompareWith"/>.</param>
internal sealed class GuestRecorder(bool keepsInputs = false)
{
    /// <summary>Most characters of answers and what comes with them that are kept; about 500 MB. Nodes that store their whole log each time write much.</summary>
    private const long MostCharacters = 250_000_000;

    /// <summary>About what a step takes besides its answer.</summary>
    private const int CharactersOfStep = 100;

    private readonly List<(NodeId Node, GuestInput? Input, string Output)> _steps = [];
    private long _characters;

    /// <summary>Whether there were more answers than are kept.</summary>
    public bool IsFull { get; private set; }

    /// <summary>The node, watched.</summary>
    public IGuestNode Watch(NodeId id, IGuestNode node) => new Watched(this, id, node);

    /// <summary>The nodes of a world that repeats a run, or null where it had none of the user.</summary>
    public static Func<string, NodeId, IGuestNode>? NodesOf(RecordedGuests? recorded)
    {
        IGuestNode? all = recorded?.Replay();
        return all is null ? null : (_, _) => all;
    }

    public RecordedGuests End(string name) => new(name, [.. _steps.Select(static step => step.Output)]);

    /// <summary>The first answer that differs from another recording of the same run; null where there is none.</summary>
    public GuestDifference? CompareWith(GuestRecorder other)
    {
        for (int i = 0; i < Math.Min(_steps.Count, other._steps.Count); i++)
        {
            ((NodeId node, GuestInput? input, string output), (NodeId otherNode, GuestInput? otherInput, string otherOutput)) = (_steps[i], other._steps[i]);
            string asked = GuestJson.ToText(input!);
            if (node != otherNode || asked != GuestJson.ToText(otherInput!))
            {
                // The program was killed from outside, so the nodes are not to blame.
                return null;
            }

            if (output != otherOutput)
            {
                return new GuestDifference(node, asked, output, otherOutput);
            }
        }

        return null;
    }

    private void Add(NodeId id, GuestInput input, string output)
    {
        _characters += output.Length + CharactersOfStep;
        IsFull = _characters > MostCharacters;
        if (!IsFull)
        {
            _steps.Add((id, keepsInputs ? input : null, output));
        }
    }

    private sealed class Watched(GuestRecorder recorder, NodeId id, IGuestNode node) : IGuestNode
    {
        public GuestOutput Handle(GuestInput input)
        {
            try
            {
                GuestOutput output = node.Handle(input);
                recorder.Add(id, input, GuestJson.ToText(output));
                return output;
            }
            catch (GuestFailedException failure)
            {
                recorder.Add(id, input, RecordedGuests.Failed + failure.Message);
                throw;
            }
        }
    }
}

/// <summary>Two answers of a node to the same input, after the same inputs before.</summary>
/// <param name="Input">The input, as JSON.</param>
/// <param name="First">The first answer, as JSON.</param>
/// <param name="Second">The other one.</param>
internal sealed record GuestDifference(NodeId Node, string Input, string First, string Second);
