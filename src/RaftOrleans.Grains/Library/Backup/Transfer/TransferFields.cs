using System.Collections.Frozen;

namespace RaftOrleans.Grains;

/// <summary>The fields of an export file. Files depend on these names, so they never change.</summary>
internal static class TransferFields
{
    public const string FormatName = "RaftOrleans states";
    public const int FormatVersion = 1;

    public const string Format = "format";
    public const string Version = "version";
    public const string Records = "records";

    public const string Storage = "storage";
    public const string State = "state";
    public const string Document = "document";
    public const string Earlier = "earlier";
    public const string Cleared = "cleared";
    public const string Serializer = "serializer";
    public const string Json = "json";
    public const string Text = "text";
    public const string Base64 = "base64";

    public const string Type = "type";
    public const string TypeBase64 = "type_base64";
    public const string Key = "key";
    public const string KeyBase64 = "key_base64";

    public const string Reminder = "reminder";
    public const string ReminderBase64 = "reminder_base64";
    public const string Start = "start";
    public const string Period = "period";

    /// <summary>Finds a field whose name has another case.</summary>
    public static readonly FrozenSet<string> AnyCase = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        Format, Version, Records, Storage, State, Document, Earlier, Cleared, Serializer, Json, Text, Base64,
        Type, TypeBase64, Key, KeyBase64, Reminder, ReminderBase64, Start, Period);

    /// <summary>Whether a JSON value is a string with an object in it. A query gives that if it forgets to convert a column to JSON.</summary>
    public static bool IsQuotedObject(ReadOnlySpan<byte> json) => json.StartsWith("\"{"u8);
}
