namespace RaftOrleans.Grains.Tests.Nodes;

public class NodeTurnsTests
{
    private readonly HandScheduler _scheduler = new();
    private readonly List<object> _done = [];

    [Fact]
    public void Work_that_arrives_before_or_during_a_task_shares_it_in_order()
    {
        NodeTurns turns = new(_scheduler);
        turns.Post(_ => turns.Post(_done.Add, "during"), "");
        turns.Post(_done.Add, "before");

        Assert.Equal(1, _scheduler.RunAll());
        Assert.Equal(["before", "during"], _done);
    }

    [Fact]
    public void A_node_that_always_has_work_lets_other_tasks_run()
    {
        NodeTurns turns = new(_scheduler);
        for (int work = 0; work <= NodeTurns.MostInARow; work++)
        {
            turns.Post(_done.Add, work);
        }

        new Task(() => _done.Add("other")).Start(_scheduler);
        _scheduler.RunAll();

        Assert.Equal(["other", NodeTurns.MostInARow], _done[^2..]);
    }

    [Fact]
    public void Work_that_fails_does_not_stop_the_rest()
    {
        NodeTurns turns = new(_scheduler);
        turns.Post(static _ => throw new InvalidOperationException(), "");
        turns.Post(_done.Add, "next");
        _scheduler.RunAll();
        turns.Post(_done.Add, "later");
        _scheduler.RunAll();

        Assert.Equal(["next", "later"], _done);
    }

    private sealed class HandScheduler : TaskScheduler
    {
        private readonly Queue<Task> _tasks = new();

        /// <returns>How many tasks it has run.</returns>
        public int RunAll()
        {
            int count = 0;
            while (_tasks.TryDequeue(out Task? task))
            {
                count += TryExecuteTask(task) ? 1 : 0;
            }

            return count;
        }

        protected override IEnumerable<Task> GetScheduledTasks() => _tasks;

        protected override void QueueTask(Task task) => _tasks.Enqueue(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;
    }
}
