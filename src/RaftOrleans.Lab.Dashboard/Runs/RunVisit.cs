using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Keeps a browser and its address in step: a link opens its run, and while time is stopped the address holds the run and the moment, so
/// that a link shows another user the same.
/// </summary>
/// <remarks>
/// A link never touches the world of the host, which others may be using: it opens a copy. Only a page that showed the host's world at that
/// moment returns to it after a reload. The browser remembers this, and not the address, because others may open that too.
/// </remarks>
internal sealed class RunVisit(
    DashboardState state, RunOpener opener, SavedRuns runs, ILab host, GroupWatches watches, GroupActivities activities,
    TimeProvider time, IJSRuntime script)
    : IAsyncDisposable
{
    /// <summary>Key in the browser's storage for one tab: the run in its address, if that is the host's world.</summary>
    private const string OwnRun = "own-run";

    private readonly TabStorage _tab = new(script);
    private readonly List<RunAddress> _written = [];
    private RunAddress _address = RunAddress.Live;
    private RunAddress _read = RunAddress.Live;
    private (RunPoint Point, TimeSpan End, string? Stop)? _noted;

    /// <summary>The run as it was opened, to notice when the user does something else.</summary>
    private (RunAddress Address, RunRecording Run)? _opened;

    /// <summary>Cancelled when the browser leaves, and when its user does not wait for a run.</summary>
    private CancellationTokenSource _opening = new();
    private bool _isBusy;
    private bool _isOver;

    /// <summary>The world of the opened run; null for the host's.</summary>
    public OpenedWorld? World { get; private set; }

    /// <summary>The stop of the lesson that the address names. The lesson goes there, and says here where it is.</summary>
    public string? Stop { get; set; }

    /// <summary>Why the run of the address cannot be opened, or null.</summary>
    public string? Problem { get; private set; }

    public bool IsOpening { get; private set; }

    /// <summary>Whether the user has done something that the opened run does not contain.</summary>
    public bool IsAnotherWay { get; private set; }

    /// <summary>Whether the address works on this host only.</summary>
    public bool IsForThisHost => (_address.Run ?? _address.Scenario) is { } run && SavedRuns.IsKept(run);

    /// <summary>What the address will name when the browser has reported all changes.</summary>
    private RunAddress Latest => RunAddress.From(state.GetLatestParameter);

    /// <summary>Opens the run of the address, if it has changed.</summary>
    public async Task FollowAsync()
    {
        RunAddress wanted = RunAddress.From(state.GetParameter);
        if (IsOpening && !wanted.IsSameRun(_address))
        {
            // The user does not wait for the run. The next look at the address follows it.
            await _opening.CancelAsync();
        }

        // The browser returns a written address a little later, when the world may be elsewhere.
        if (_written.LastIndexOf(wanted) is >= 0 and var place)
        {
            _read = wanted;
            _written.RemoveRange(0, place + 1);
        }

        if (_isBusy || _isOver || state.Wrong is not null)
        {
            return;
        }

        if (wanted == _read)
        {
            if (_written.Count > 0 && Latest == wanted)
            {
                // A link to another page has overtaken the written address, and still has the older moment.
                _written.Clear();
                Write(_address);
            }

            return;
        }

        (_read, _noted) = (wanted, default);
        _written.Clear();
        if (World is null && Problem is null && wanted.IsSameRun(_address))
        {
            return;
        }

        _isBusy = true;
        Problem = null;
        RunAddress before = _address;
        try
        {
            bool isHere = World is not null && wanted.IsSameRun(_address);
            _address = wanted;
            await (isHere ? GoToAsync(World!, wanted) : OpenAsync(wanted));
        }
        catch (OperationCanceledException) when (_opening.IsCancellationRequested)
        {
            _address = before;
        }
        catch (Exception failure)
        {
            // The page shows what is wrong with the run, and still has the world from before.
            _address = before;
            Problem = failure.Message;
        }
        finally
        {
            IsOpening = false;
            _isBusy = false;
        }
    }

    private async Task GoToAsync(OpenedWorld here, RunAddress wanted)
    {
        Stop = wanted.StopIn(here.Lesson);
        await RunOpener.GoToAsync(here, wanted);
    }

    private async Task OpenAsync(RunAddress wanted)
    {
        _opening = new CancellationTokenSource();
        IsOpening = !wanted.IsLive;
        (OpenedWorld? left, GroupActivities before) = (World, state.Activities);
        OpenedWorld? opened = wanted.IsLive || await IsHostThereAsync(wanted) ? null : await opener.OpenAsync(wanted, _opening.Token);
        if (_isOver)
        {
            // The browser has left meanwhile.
            await (opened?.DisposeAsync() ?? ValueTask.CompletedTask);
            return;
        }

        World = opened;
        Stop = wanted.StopIn(opened?.Lesson);
        ILab lab = opened is null ? host : opened.Lab;
        state.Enter(lab, opened is null ? watches : new GroupWatches(lab, time), opened is null ? activities : new GroupActivities(lab, time));
        await LeaveAsync(left, before);
        IsAnotherWay = false;
        _opened = opened is null ? null : (wanted, await lab.Stepping.GetKnownRunAsync());
    }

    /// <summary>Writes the moment into the address while time is stopped, and removes it when the host's world runs.</summary>
    public async Task NoteAsync(ClockStatus clock)
    {
        if (_isBusy || Problem is not null || state.Wrong is not null)
        {
            return;
        }

        _isBusy = true;
        try
        {
            if (!clock.IsPaused)
            {
                _noted = default;

                // The rest of the run is unknown once the user has done something else.
                IsAnotherWay |= clock.End < _opened?.Run.Time;
                if (World is null && !_address.IsLive)
                {
                    Write(RunAddress.Live);
                }
            }
            else if (_noted != (clock.Point, clock.End, Stop))
            {
                _noted = (clock.Point, clock.End, Stop);
                RunRecording run = await state.Lab.Stepping.GetKnownRunAsync();

                // Until the user does something else, the address that opened the run stays valid.
                bool isAsOpened = _opened is { } opened && run.Commands.SequenceEqual(opened.Run.Commands);
                IsAnotherWay = _opened is not null && !isAsOpened;
                RunAddress whole = isAsOpened
                    ? _opened!.Value.Address
                    : new RunAddress(runs.Save(run, state.Browser), null, clock.Seed, null);
                Write(isAsOpened && IsAtStop(clock.Point) ? whole.At(clock.Now, Stop) : whole.At(clock.Point));
                await _tab.WriteAsync(OwnRun, (World is null ? _address.Run : null) ?? "");
            }
        }
        catch (LabException)
        {
            // The recording is incomplete, so there is no link to this moment.
            Write(RunAddress.Live);
        }
        finally
        {
            _isBusy = false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await _opening.CancelAsync();
        await LeaveAsync(World, state.Activities);
    }

    private static async ValueTask LeaveAsync(OpenedWorld? left, GroupActivities activities)
    {
        if (left is not null)
        {
            activities.StopLoads();
            await left.DisposeAsync();
        }
    }

    private void Write(RunAddress address)
    {
        if (Latest != _read && !_written.Contains(Latest))
        {
            // The user has asked for another run or moment, which is not open yet.
            _noted = default;
            return;
        }

        _address = address;
        _written.Add(address);
        state.SetParameters(address.ToParameters());
    }

    /// <summary>Whether the host's world is stopped at the moment of the address.</summary>
    private async Task<bool> IsHostThereAsync(RunAddress wanted)
    {
        if (!host.Capabilities.VirtualTime || wanted.Run is null)
        {
            return false;
        }

        ClockStatus clock = await host.Clock.GetStatusAsync();
        return clock.IsPaused && clock.Now == wanted.Time && (wanted.Point ?? clock.Point) == clock.Point
            && await _tab.ReadAsync(OwnRun) == wanted.Run
            && runs.Save(await host.Stepping.GetKnownRunAsync(), state.Browser) == wanted.Run;
    }

    /// <summary>A user may have stepped on from the stop, on another page than the lesson.</summary>
    private bool IsAtStop(RunPoint now) =>
        World?.Lesson is { } lesson && lesson.PlaceOf(Stop) is { } place && lesson.Moments[place].Point == now;
}
