using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace RaftOrleans.Lab.Contract;

/// <summary>What is measured of one group, while others run beside it.</summary>
public sealed class GroupMeasurements : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<string, double> _sums = new();

    public GroupMeasurements(string group)
    {
        // Each silo has another meter of the same name, whose values depend on when it last surveyed its cluster.
        Meter ofGroups = RaftMeter.Instruments[0].Meter;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == ofGroups)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, attributes, _) => Add(instrument, value, attributes));
        _listener.SetMeasurementEventCallback<double>((instrument, value, attributes, _) => Add(instrument, value, attributes));
        _listener.Start();

        void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> attributes)
        {
            // The number of nodes is that of all groups.
            bool isOurs = instrument.Name == "raft.nodes";
            string kind = "";
            foreach ((string key, object? attribute) in attributes)
            {
                isOurs |= key == RaftMeter.Group && (string?)attribute == group;
                kind += key is RaftMeter.Stage or RaftMeter.Kind ? $" {attribute}" : "";
            }

            if (isOurs)
            {
                _sums.AddOrUpdate(instrument.Name + kind, value, (_, sum) => sum + value);
            }
        }
    }

    /// <summary>The sums by instrument, and by kind or stage where it has some.</summary>
    public IReadOnlyDictionary<string, double> Sums
    {
        get
        {
            _listener.RecordObservableInstruments();
            return new SortedDictionary<string, double>(_sums, StringComparer.Ordinal);
        }
    }

    public void Dispose() => _listener.Dispose();
}
