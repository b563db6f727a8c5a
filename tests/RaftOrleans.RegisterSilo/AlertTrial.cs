using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace RaftOrleans.RegisterSilo;

public sealed record AddNote : ICommand<int>;

/// <summary>Its handler is not deterministic, so its copies differ.</summary>
public sealed class Notes : IApply<AddNote, int>
{
    public List<string> Texts { get; init; } = [];

    public int Apply(AddNote command, long index)
    {
        Texts.Add(Guid.NewGuid().ToString().PadRight(2000));
        return Texts.Count;
    }
}

/// <summary>With the setting Trial: a faulty group, and the cluster's instruments under their names in Prometheus.</summary>
internal static class AlertTrial
{
    public static void MapTrial(this WebApplication app)
    {
        StringBuilder text = new();
        MeterListener listener = new()
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument is { Meter.Name: "RaftOrleans", IsObservable: true })
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, labels, _) => Append(text, instrument, value, labels));
        listener.SetMeasurementEventCallback<double>((instrument, value, labels, _) => Append(text, instrument, value, labels));
        listener.Start();
        app.Lifetime.ApplicationStopped.Register(listener.Dispose);
        app.MapPost("/api/notes", (IRaftGroup<Notes> notes, CancellationToken stop) => notes.SendAsync(new AddNote(), stop));
        app.MapGet("/metrics", () =>
        {
            lock (text)
            {
                text.Clear();
                listener.RecordObservableInstruments();
                return text.ToString();
            }
        });
    }

    private static void Append(StringBuilder text, Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        string suffix = instrument switch
        {
            ObservableCounter<long> => "_total",
            { Unit: "By" } => "_bytes",
            { Unit: "s" } => "_seconds",
            _ => "",
        };
        string pairs = string.Join(',', labels.ToArray().Select(static label => $"{label.Key.Replace('.', '_')}=\"{label.Value}\""));
        text.Append(CultureInfo.InvariantCulture, $"{instrument.Name.Replace('.', '_')}{suffix}{{{pairs}}} {value}\n");
    }
}
