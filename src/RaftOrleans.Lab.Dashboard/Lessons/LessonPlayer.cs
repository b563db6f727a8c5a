namespace RaftOrleans.Lab.Dashboard;

/// <summary>Takes a world through the moments of its lesson, slowly enough to see the messages and to read.</summary>
internal sealed class LessonPlayer(SimulatedLab lab, Lesson lesson)
{
    private const double Slowest = 0.001;

    private static readonly TimeSpan ShortWay = TimeSpan.FromSeconds(0.8);
    private static readonly TimeSpan LongWay = TimeSpan.FromSeconds(1.6);
    private static readonly TimeSpan First = TimeSpan.FromSeconds(1.2);
    private static readonly TimeSpan PerCharacter = TimeSpan.FromMilliseconds(28);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(14);

    /// <summary>The clock of the pauses.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Takes the world to a moment, and stops time.</summary>
    public Task GoAsync(int place) => lab.VisitAsync(lesson.Moments[place].Point);

    /// <summary>Plays each moment from a place to the last, also those that have the same time.</summary>
    /// <param name="show">Must call <see cref="GoAsync"/>, and show the moment.</param>
    public async Task PlayAsync(int first, Func<int, Task> show, CancellationToken cancellation)
    {
        for (int place = first; place < lesson.Moments.Count; place++)
        {
            LessonMoment moment = lesson.Moments[place];
            await ApproachAsync(moment.Time, cancellation);
            cancellation.ThrowIfCancellationRequested();
            await show(place);
            await Task.Delay(ToRead(moment), Time, cancellation);
        }
    }

    private static TimeSpan ToRead(LessonMoment moment)
    {
        int characters = moment.Lines.Append(moment.Verdict).Sum(static line => line?.Words.Length ?? 0) + (moment.Answer?.Length ?? 0)
            + (moment.IsSaidNow || moment.Question is not null ? moment.Sayings.Sum(static saying => saying.Length) : 0);
        TimeSpan time = First + (characters * PerCharacter);
        return time < Longest ? time : Longest;
    }

    /// <summary>Lets time run up to the next moment, to show the messages in flight.</summary>
    private async Task ApproachAsync(TimeSpan time, CancellationToken cancellation)
    {
        TimeSpan way = time - (await lab.Clock.GetStatusAsync(cancellation)).Now;
        if (way > TimeSpan.Zero)
        {
            double speed = Math.Max(Slowest, way / (way < TimeSpan.FromMilliseconds(20) ? ShortWay : LongWay));
            await lab.ApproachAsync(time, speed);
            await Task.Delay(way / speed, Time, cancellation);
        }
    }
}
