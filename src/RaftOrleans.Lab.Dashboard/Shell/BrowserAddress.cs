using Microsoft.AspNetCore.Components;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>The address of one browser, which both its user and the page change.</summary>
/// <remarks>
/// A change by the page takes a round trip, until the browser reports the new address. A change that follows in this time builds on the
/// one in flight. If the user follows a link in this time, the browser replaces the link's address with the older change, so the page
/// ignores that report and restores the link's address.
/// </remarks>
internal sealed class BrowserAddress
{
    private readonly NavigationManager _navigation;
    private readonly Action _changed;

    /// <summary>Queries that the browser has not reported yet, oldest first.</summary>
    private readonly List<string> _inFlight = [];

    private string? _unsent;
    private bool _isAway;

    /// <param name="changed">Called when <see cref="Query"/> has changed.</param>
    public BrowserAddress(NavigationManager navigation, Action changed)
    {
        _navigation = navigation;
        _changed = changed;
        Query = QueryOf(navigation.Uri);
        navigation.LocationChanged += (_, report) => Receive(report.Location);
    }

    /// <summary>The query that the page shows.</summary>
    public string Query { get; private set; }

    /// <summary>The query that the browser will have when all changes have arrived.</summary>
    public string LatestQuery => _unsent ?? (_inFlight is [.., var last] ? last : Query);

    /// <summary>Whether the connection is lost. Changes then wait: an attempt to send one would end the page for good.</summary>
    public bool IsAway
    {
        get => _isAway;
        set
        {
            _isAway = value;
            if (!value && _unsent is { } query)
            {
                _unsent = null;
                Change(query, isNewPage: false);
            }
        }
    }

    public void Change(string query, bool isNewPage)
    {
        if (IsAway)
        {
            _unsent = query;
            return;
        }

        _inFlight.Add(QueryOf(query));
        _navigation.NavigateTo(query, new NavigationOptions { ReplaceHistoryEntry = !isNewPage });
    }

    private void Receive(string location)
    {
        string query = QueryOf(location);
        int place = _inFlight.IndexOf(query);
        _inFlight.RemoveRange(0, place + 1);
        if (place >= 0 && _inFlight.Count > 0)
        {
            return;
        }

        Query = query;
        if (_inFlight.Count > 0)
        {
            _inFlight.Add(query);
            _navigation.NavigateTo(location, new NavigationOptions { ReplaceHistoryEntry = true });
        }

        _changed();
    }

    private string QueryOf(string address) => _navigation.ToAbsoluteUri(address).Query;
}
