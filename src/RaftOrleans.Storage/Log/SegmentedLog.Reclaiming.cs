namespace RaftOrleans.Storage;

/// <content>What counts no more, and how it goes.</content>
internal sealed partial class SegmentedLog
{
    /// <summary>The number of files that is always allowed.</summary>
    private const int FilesAllowed = 16;

    /// <summary>How many times as large as the live data, or as a whole file, the log may be.</summary>
    private const int TimesLive = 3;

    /// <summary>Whether the next reclaiming leaves only one file's worth of dead data. A busy log lets more of it die by itself.</summary>
    private bool _isThorough;

    private int _segmentWhenAsked;

    private int FirstNeeded => _streams.Count == 0 ? _segment : Math.Min(_segment, _streams.Values.Min(stream => stream.FirstSegment));

    /// <summary>Has the next <see cref="Commit"/> look for files to delete, as if it had begun a file.</summary>
    /// <returns>False if there are none, or the disk lacks the room to write live data again.</returns>
    public bool ReclaimSoon()
    {
        bool hasRoom = !(_files.Space?.Free < BytesToRepair);
        _isThorough = hasRoom && _segment == _segmentWhenAsked;
        _segmentWhenAsked = _segment;
        return _hasBegun |= _closed.Count > 0 && (hasRoom || !IsTooLong());
    }

    /// <summary>Deletes a replaced snapshot once the change that replaces it is durable.</summary>
    private void Abandon(SnapshotReference? old, SnapshotReference? current)
    {
        if (old is { } abandoned && abandoned != current)
        {
            _stagedAbandoned.Add(abandoned);
        }
    }

    private void DeleteAbandoned()
    {
        foreach (SnapshotReference snapshot in _abandoned)
        {
            Delete(SnapshotFile.NameOf(snapshot.Number), snapshot.Length);
        }

        _abandoned.Clear();
    }

    private void Delete(string name, long bytes)
    {
        if (Remover is null)
        {
            _files.Delete(name);
        }
        else
        {
            Remover.Delete(name, bytes);
        }
    }

    /// <summary>Deletes files without live data from the front of the log, after a new file was begun.</summary>
    private void Reclaim()
    {
        if (!_hasBegun)
        {
            return;
        }

        // Many nearly empty streams take more room than their live data, however often they are written again.
        int current = _segment;
        while (FirstNeeded < current && IsTooLong())
        {
            RewriteOldest();
        }

        _hasBegun = _isThorough = false;
        if (FirstNeeded > _firstSegment)
        {
            // If files are missing at the next opening, the log must show that they were deleted on purpose.
            _firstSegment = FirstNeeded;
            Write(_small, LogFrameKind.Mark);
            Sync();
            foreach (int number in _closed.Keys.TakeWhile(number => number < _firstSegment).ToList())
            {
                Delete(SegmentStart.NameOf(number), _closed[number]);
                _closed.Remove(number);
            }
        }
    }

    private bool IsTooLong()
    {
        int first = FirstNeeded;
        long bytes = _closed.Where(closed => closed.Key >= first).Sum(closed => closed.Value);
        long live = _streams.Values.Sum(stream => stream.LiveBytes);
        return bytes > Math.Max((_isThorough ? 1L : TimesLive) * _options.SegmentBytes, TimesLive * live)
            || _segment - first > FilesAllowed + (TimesLive * live / _options.SegmentBytes);
    }

    /// <summary>Writes the streams that keep the first file again, as a whole.</summary>
    private void RewriteOldest()
    {
        int first = FirstNeeded;
        foreach (StreamState stream in _streams.Values.Where(stream => stream.FirstSegment == first).OrderBy(stream => stream.Name, StringComparer.Ordinal))
        {
            Stage(stream.ToWhole());
        }

        WriteChanges();
        Sync();
    }
}
