namespace RaftOrleans.Simulation;

/// <summary>Replies when the last command of a batch is answered, as a silo does.</summary>
internal sealed class BatchAnswers(int count, Action<NodeReply> reply) : IProposer
{
    private readonly ProposalAnswer[] _answers = new ProposalAnswer[count];
    private int _open = count;

    public void Answer(int command, in ProposalAnswer answer)
    {
        _answers[command] = answer;
        if (--_open == 0)
        {
            reply(NodeReply.Of(_answers));
        }
    }
}
