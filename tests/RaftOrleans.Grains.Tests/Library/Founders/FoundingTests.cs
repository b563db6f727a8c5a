using System.Threading.Channels;

namespace RaftOrleans.Grains.Tests.Founders;

/// <summary>What a founder does before its first start; the other founders are played by the test.</summary>
[Tier(Tier.Gate)]
public sealed class FoundingTests
{
    private static readonly string[] Addresses = ["127.0.0.1:1", "127.0.0.1:2"];
    private static readonly Guid First = Guid.NewGuid();
    private static readonly Guid Own = Guid.NewGuid();

    private readonly PlayedProcess _other = new();

    [Fact]
    public async Task The_first_founder_makes_the_list_when_all_have_answered()
    {
        Guid second = Guid.NewGuid();
        Task<FoundingRecord> joining = JoinAsync(New(), 1);
        await _other.AnswerAsync(new FounderIdentity(2, second, null, false, Addresses));

        Assert.Equal([Own, second], (await joining).Logs);

        // The next start asks no one.
        Founding next = New();
        Assert.Equal([Own, second], next.Answer(new FounderIdentity(2, second, null, false, Addresses)).Logs);
        FoundingRecord again = await JoinAsync(next, 1);
        Assert.Equal((1, 0), (again.Number, again.Incarnation));
    }

    [Fact]
    public async Task An_answer_from_before_the_first_founder_lost_its_disk_does_not_count()
    {
        Founding founding = New();
        Task<FoundingRecord> joining = JoinAsync(founding, 2);
        Question question = await _other.NextAsync();

        // The first founder has come back with an empty disk, and learns that there is no list. So it makes another one.
        Guid empty = Guid.NewGuid();
        Assert.Null(founding.Answer(new FounderIdentity(1, empty, null, false, Addresses)).Logs);
        question.Answer(new FounderIdentity(1, First, [First, Own], false, Addresses));
        await _other.AnswerAsync(new FounderIdentity(1, empty, [empty, Own], false, Addresses));

        Assert.Equal([empty, Own], (await joining).Logs);
    }

    [Fact]
    public async Task A_founder_with_other_members_in_its_settings_is_waited_for()
    {
        using CancellationTokenSource stop = new();
        Task<FoundingRecord> joining = JoinAsync(New(), 1, stop.Token);
        await _other.AnswerAsync(new FounderIdentity(2, Guid.NewGuid(), null, false, ["127.0.0.1:1", "127.0.0.1:3"]));
        await _other.NextAsync();

        Assert.False(joining.IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => joining);
    }

    [Fact]
    public async Task No_new_cluster_begins_while_a_founder_has_a_damaged_log()
    {
        FounderIdentity second = new(2, Guid.NewGuid(), null, false, Addresses);
        Task<FoundingRecord> joining = JoinAsync(New(), 1);
        await _other.AnswerAsync(second with { HasDamagedLog = true });
        Question again = await _other.NextAsync();
        Assert.False(joining.IsCompleted);
        Assert.Matches(@"hide that loss\. [^.]*raft recover once with all their directories", _other.LastDetail);

        again.Answer(second);

        Assert.Equal([Own, second.Log], (await joining).Logs);
    }

    [Fact]
    public async Task No_new_cluster_begins_while_a_founder_forbids_it()
    {
        FounderIdentity second = new(2, Guid.NewGuid(), null, false, Addresses);
        Task<FoundingRecord> joining = JoinAsync(New(), 1);
        await _other.AnswerAsync(second with { ForbidsFounding = true });
        Question again = await _other.NextAsync();
        Assert.False(joining.IsCompleted);

        _other.ForbidsFounding = true;
        again.Answer(second);

        await Assert.ThrowsAsync<FoundingRefusedException>(() => joining);
        Assert.Null(_other.Record);
    }

    [Fact]
    public async Task The_first_founder_shows_its_list_only_when_that_is_on_its_disk()
    {
        FounderIdentity second = new(2, Guid.NewGuid(), null, false, Addresses);
        Founding founding = New();
        FounderIdentity? whileWriting = null;
        _other.Writes = () => whileWriting = founding.Answer(second);
        Task joining = JoinAsync(founding, 1);
        await _other.AnswerAsync(second);
        await joining;

        Assert.Null(whileWriting!.Logs);
        Assert.NotNull(founding.Answer(second).Logs);
    }

    [Theory]
    [InlineData(new[] { 1 }, true)]
    [InlineData(new[] { 3 }, false)]
    [InlineData(new[] { 3, 4 }, true)]
    public async Task One_of_five_takes_the_list_from_the_first_or_from_two_others(int[] holders, bool isTaken)
    {
        string[] five = ["a:1", "b:1", "c:1", "d:1", "e:1"];
        Guid[] logs = [First, Own, Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid()];
        _other.Answers = number => new FounderIdentity(number, logs[number - 1], holders.Contains(number) ? logs : null, false, five);
        using CancellationTokenSource stop = new();

        Task joining = JoinAsync(New(five), 2, stop.Token);

        Assert.Equal(isTaken, joining.IsCompletedSuccessfully);
        await stop.CancelAsync();
    }

    private Founding New(string[]? members = null)
    {
        _other.Members = members ?? Addresses;
        return new Founding(new SeatDirectory(_other.Members, SeatTable.Empty, _other), _other.Record, _other);
    }

    private async Task<FoundingRecord> JoinAsync(Founding founding, int position, CancellationToken cancellation = default)
    {
        _other.Address = _other.Members[position - 1];
        await founding.JoinAsync(position, cancellation);
        return _other.Started!;
    }

    /// <summary>A process in which the test gives the answers of the other founder. The first start needs no group.</summary>
    private sealed class PlayedProcess : IFounderProcess, ISeatProcess
    {
        private readonly Channel<Question> _questions = Channel.CreateUnbounded<Question>();

        public Guid Log => Own;

        public bool ForbidsFounding { get; set; }

        public string[] Members { get; set; } = [];

        public string? Name => null;

        public string? Address { get; set; }

        public TimeProvider Time { get; } = new WithoutTimeouts();

        public DocumentClient Shared => throw new NotSupportedException();

        public FoundingRecord? Record { get; private set; }

        public FoundingRecord? Started { get; private set; }

        public Action? Writes { get; set; }

        /// <summary>Answers at once in place of the test.</summary>
        public Func<int, FounderIdentity>? Answers { get; set; }

        public Task ListenAsync(string? earlier, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopListeningAsync() => throw new NotSupportedException();

        public Task RemoveNodeAsync(Consensus.NodeId node) => throw new NotSupportedException();

        public Task WriteSeatsAsync(SeatTable table) => throw new NotSupportedException();

        public Task<SeatTable> ExchangeSeatsAsync(string address, SeatTable told, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<FounderIdentity?> AskAsync(string address, FounderIdentity asker, CancellationToken cancellationToken)
        {
            if (Answers is not null)
            {
                return Task.FromResult<FounderIdentity?>(Answers(Array.IndexOf(Members, address) + 1));
            }

            Question asked = new(cancellationToken);
            Assert.True(_questions.Writer.TryWrite(asked));
            return asked.Task.WaitAsync(cancellationToken);
        }

        public Task WriteRecordAsync(FoundingRecord? record)
        {
            Writes?.Invoke();
            return Task.FromResult(Record = record);
        }

        public Task StartNodeAsync(FoundingRecord record) => Task.FromResult(Started = record);

        public string LastDetail { get; private set; } = "";

        public void Report(FoundingNotice notice, string detail = "") => LastDetail = detail;

        /// <summary>Waits for a question whose asker still waits.</summary>
        public async Task<Question> NextAsync()
        {
            using CancellationTokenSource deadline = new(TestFounders.Patience);
            Question question;
            do
            {
                question = await _questions.Reader.ReadAsync(deadline.Token);
            }
            while (question.GivenUp.IsCancellationRequested);
            return question;
        }

        public async Task AnswerAsync(FounderIdentity who) => (await NextAsync()).Answer(who);
    }

    /// <summary>The short pauses between questions pass, but a question waits for the test however slow the machine is.</summary>
    private sealed class WithoutTimeouts : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime < TimeSpan.FromSeconds(1) ? dueTime : Timeout.InfiniteTimeSpan, period);
    }

    private sealed class Question(CancellationToken givenUp)
        : TaskCompletionSource<FounderIdentity?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public CancellationToken GivenUp { get; } = givenUp;

        public void Answer(FounderIdentity who) => SetResult(who);
    }
}
