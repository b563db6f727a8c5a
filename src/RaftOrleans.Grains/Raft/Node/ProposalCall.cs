namespace RaftOrleans.Grains;

/// <summary>A call that proposes several commands, which ends when the last of them is answered.</summary>
/// <remarks>Its continuation may run at once: it is the runtime that sends the answer, and another turn would cost more.</remarks>
internal sealed class ProposalCall(ReadOnlyMemory<byte>[] commands, CommandHeader[]? headers = null) : TaskCompletionSource<ProposalReplies>, IProposer
{
    private readonly ProposalReply[] _replies = new ProposalReply[commands.Length];
    private int _open = commands.Length;

    public ReadOnlyMemory<byte>[] Commands => commands;

    public CommandHeader[]? Headers => headers;

    public void Answer(int command, in ProposalAnswer answer) => Answer(command, ProposalReply.From(answer));

    public void AnswerAll(in ProposalReply reply)
    {
        for (int command = 0; command < _replies.Length; command++)
        {
            Answer(command, reply);
        }
    }

    private void Answer(int command, in ProposalReply reply)
    {
        _replies[command] = reply;
        if (--_open == 0)
        {
            SetResult(new ProposalReplies(_replies));
        }
    }
}
