using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Web;
using Microsoft.AspNetCore.Components;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// What one browser shows: the group, the page, the selection. The address holds all of it, so that a link shows another user the same.
/// </summary>
public sealed class DashboardState : IDisposable
{
    internal const string ViewParameter = "view";

    private const string GroupParameter = "group";

    private readonly NavigationManager _navigation;
    private readonly BrowserAddress _address;
    private readonly CancellationTokenSource _left = new();
    private ImmutableList<Action> _listeners = [];
    private GroupWatches _watches;
    private NameValueCollection _parameters = [];
    private GroupWatch? _watch;
    private IDisposable? _subscription;

    public DashboardState(ILab lab, GroupWatches watches, GroupActivities activities, NavigationManager navigation)
    {
        Lab = lab;
        Activities = activities;
        _watches = watches;
        _navigation = navigation;
        _address = new BrowserAddress(navigation, Read);
        Read();
    }

    /// <summary>The host's world, or that of a run (<see cref="RunVisit"/>).</summary>
    public ILab Lab { get; private set; }

    public GroupActivities Activities { get; private set; }

    public string GroupName { get; private set; } = GroupSpecification.DefaultName;

    public ILabGroup Group => ForAction().Group;

    /// <summary>The name of the page; empty for the first one.</summary>
    public string View { get; private set; } = "";

    public Selection Selection { get; private set; } = Selection.Nothing;

    /// <summary>The content of an arrived message that the user clicked; null as soon as something else is selected.</summary>
    public string? Said { get; private set; }

    /// <summary>The group now; null before the first look.</summary>
    public GroupSample? Sample => _watch?.Latest;

    /// <summary>How the group names its nodes.</summary>
    public NodeNames Names => NodeNames.Of(Sample?.Status);

    /// <summary>The last two minutes of the group, oldest first.</summary>
    public IReadOnlyList<GroupSample> History => _watch?.History ?? [];

    /// <summary>Why the group cannot be shown, or null.</summary>
    public string? Problem => _watch?.Problem;

    /// <summary>
    /// Whether the connection to the browser is lost. Its address then waits: an attempt to change it would end the page for good.
    /// </summary>
    public bool IsAway
    {
        get => _address.IsAway;
        set
        {
            // A tab that is closed may not say so, and its state then lives on for minutes.
            _subscription?.Dispose();
            _subscription = value || _subscription is null ? _subscription : _watch!.Subscribe(Tell);
            _address.IsAway = value;
        }
    }

    /// <summary>Cancelled when the browser leaves.</summary>
    public CancellationToken Left => _left.Token;

    internal bool WantsLesson => AddressValues.Flag(GetParameter(LessonView.Parameter)) == true;

    /// <summary>Tells this browser from the others that share a limit of the host.</summary>
    internal Guid Browser { get; } = Guid.NewGuid();

    /// <summary>Whether a running scenario owns the group, so that the page invites to no action.</summary>
    internal bool IsOfScenario => Sample?.Status.IsOfScenario == true;

    /// <summary>The value of the address that the page names instead of showing anything; mostly null.</summary>
    internal WrongValue? Wrong { get; private set; }

    /// <inheritdoc cref="GroupWatch.Life"/>
    internal long Life => _watch?.Life ?? 0;

    /// <summary>The key of all components that know something of the group. They begin anew when it changes.</summary>
    internal (ILab Lab, string Group, long Life) Subject => (Lab, GroupName, Life);

    /// <summary>Whether the <see cref="Problem"/> is that the group does not exist.</summary>
    internal bool IsGroupMissing => _watch?.IsMissing == true;

    /// <summary>Whether the Cluster page shows a group whose time the user has stopped, so that a step is the main thing to do.</summary>
    internal bool IsStepping => View == PanelList.Cluster && Sample is { Speed: 0 } && !IsOfScenario;

    /// <summary>The parameters with the changes that the browser has not reported yet.</summary>
    private NameValueCollection LatestParameters => _address.LatestQuery == _address.Query ? _parameters : HttpUtility.ParseQueryString(_address.LatestQuery);

    /// <summary>Calls the listener after every change, on any thread, until the result is disposed.</summary>
    public IDisposable Subscribe(Action listener)
    {
        _listeners = _listeners.Add(listener);
        return new Registration(() => _listeners = _listeners.Remove(listener));
    }

    /// <summary>Selects the link of an arrived message and shows what the message said.</summary>
    public void Read(Selection link, string said)
    {
        Select(link);
        Said = said;
        Tell();
    }

    public void Select(Selection selection)
    {
        Said = null;
        if (selection != Selection)
        {
            Selection = selection;
            Go(selection.ToParameters(), isNewPage: false);
        }
    }

    public void ShowGroup(string group) =>
        Go([new(GroupParameter, group), .. Selection.Nothing.ToParameters()], isNewPage: true);

    /// <summary>Another parameter of the address, as a page uses it for a seed or a scenario.</summary>
    public string? GetParameter(string name) => ValueOf(_parameters, name);

    /// <summary>Keeps something in the address; null removes it.</summary>
    public void SetParameter(string name, string? value) => SetParameters([new(name, value)]);

    public void SetParameters(IEnumerable<KeyValuePair<string, string?>> parameters) => Go(parameters, isNewPage: false);

    /// <summary>The address of this page with other values of some parameters; null removes one.</summary>
    public string AddressWith(IEnumerable<KeyValuePair<string, string?>> parameters) => "?" + _navigation.GetUriWithQueryParameters(
        _address.LatestQuery,
        parameters.Append(new(ViewParameter, PanelList.Page(ViewOf(LatestParameters)).Name)).DistinctBy(static one => one.Key)
            .ToDictionary(static one => one.Key, static one => (object?)one.Value)).TrimStart('?');

    /// <summary>The address of another page with the same group and selection.</summary>
    public string AddressOf(string view) => AddressWith([new(ViewParameter, view)]);

    /// <summary>Begins to watch the group, once the browser is connected.</summary>
    public void Watch()
    {
        if (_watch != _watches.Of(GroupName) || _subscription is null)
        {
            _subscription?.Dispose();
            _watch = _watches.Of(GroupName);
            _subscription = _watch.Subscribe(Tell);
        }
    }

    public void Enter(ILab lab, GroupWatches watches, GroupActivities activities)
    {
        if (lab != Lab)
        {
            (Lab, _watches, Activities) = (lab, watches, activities);
            if (_subscription is not null)
            {
                Watch();
            }

            Tell();
        }
    }

    public void Dispose()
    {
        _left.Cancel();
        _subscription?.Dispose();
        _subscription = null;
    }

    /// <inheritdoc cref="ManualLab.For"/>
    internal (ILab Lab, ILabGroup Group) ForAction() => ManualLab.For(Lab, Lab.Group(GroupName));

    /// <summary>A parameter as it will be when the browser has reported all changes.</summary>
    internal string? GetLatestParameter(string name) => ValueOf(LatestParameters, name);

    private static string? ValueOf(NameValueCollection parameters, string name) => parameters.GetValues(name) is [{ Length: > 0 } first, ..] ? first : null;

    /// <summary>A link to a node, a run or a moment need not name a page. It means the one that shows all of it.</summary>
    private static string ViewOf(NameValueCollection parameters) =>
        ValueOf(parameters, ViewParameter)?.ToLowerInvariant()
        ?? (parameters.AllKeys.All(static name => name is null or GroupParameter) ? "" : PanelList.Cluster);

    private void Go(IEnumerable<KeyValuePair<string, string?>> parameters, bool isNewPage) => _address.Change(AddressWith(parameters), isNewPage);

    private void Read()
    {
        _parameters = HttpUtility.ParseQueryString(_address.Query);
        GroupName = GetParameter(GroupParameter) ?? GroupSpecification.DefaultName;
        View = ViewOf(_parameters);
        Wrong = AddressCheck.FindWrong(GetParameter);
        Selection = Selection.From(GetParameter);
        if (_subscription is not null)
        {
            Watch();
        }

        Tell();
    }

    private void Tell()
    {
        foreach (Action listener in _listeners)
        {
            listener();
        }
    }
}
