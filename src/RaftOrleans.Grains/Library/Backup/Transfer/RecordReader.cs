using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Orleans.Providers;
using static RaftOrleans.Grains.TransferFields;

namespace RaftOrleans.Grains;

/// <summary>Reads an export file, or one that a user has made. docs/reference/file-formats.md has the format.</summary>
internal static class RecordReader
{
    private const string AfterEditing = "if you have changed the file on purpose, remove the lines with 'format' and 'records'";

    private static readonly string[] GrainFields = [TransferFields.Type, TypeBase64, Key, KeyBase64];
    private static readonly string[] StateFields = [TransferFields.Storage, State, .. GrainFields, Json, Text, Base64, Earlier, Serializer];
    private static readonly string[] DocumentFields =
        [TransferFields.Storage, TransferFields.Document, Json, Text, Base64, Earlier, Cleared, Serializer];
    private static readonly string[] ReminderFields = [Reminder, ReminderBase64, .. GrainFields, Start, Period];

    private static readonly string[] TimeFormats =
    [
        .. from separator in (string[])["'T'", " "]
           from zone in (string[])["'Z'", "zzz", "zz", " zzz"]
           select $"yyyy-MM-dd{separator}HH:mm:ss.FFFFFFF{zone}",
    ];

    /// <summary>Reads the records one at a time. The file is valid only if the enumeration reaches its end.</summary>
    /// <exception cref="ImportFormatException">A line is invalid, or the file is not complete.</exception>
    public static IEnumerable<TransferRecord> Read(Stream input, int maxLineBytes = LineSplitter.MaxLineBytes)
    {
        ForeignFiles.Reject(input);
        LineSplitter lines = new(input, maxLineBytes) { CheckLongLine = LineFields.CheckFirstCharacter };
        (long records, bool isExport, bool hasEnded) = (0, false, false);
        while (lines.Next() is { IsEmpty: false } line)
        {
            LineFields fields = new(lines.Number, line);
            if (hasEnded)
            {
                throw fields.Invalid(null, $"follows the line that counts the records; {AfterEditing}");
            }

            if (fields.Has(Format))
            {
                CheckFormat(fields, isFirst: records == 0 && !isExport);
                isExport = true;
            }
            else if (fields.Has(Records))
            {
                fields.AllowOnly("the last line", [Records]);
                hasEnded = fields.Count(Records) == records
                    ? true
                    : throw fields.Invalid(Records, $"is {fields.Count(Records)}, but the file has {records}; {AfterEditing}");
            }
            else
            {
                records++;
                yield return ReadWithinHeap(fields);
            }
        }

        if (!hasEnded && (isExport || records == 0))
        {
            throw new ImportFormatException(lines.Number + 1, null, isExport
                ? $"is missing: an export ends with a line that counts its records, so this one is cut short; {AfterEditing}"
                : "is missing: the file has no records");
        }
    }

    private static void CheckFormat(LineFields fields, bool isFirst)
    {
        if (!isFirst)
        {
            throw fields.Invalid(Format, "belongs to the first line only");
        }

        if (fields.Text(Format) != FormatName)
        {
            throw fields.Wanted(Format, $"\"{FormatName}\"");
        }

        if (fields.Count(TransferFields.Version) != FormatVersion)
        {
            throw fields.Wanted(TransferFields.Version, $"{FormatVersion}; a later one needs a newer RaftOrleans");
        }

        fields.AllowOnly("the first line", [Format, TransferFields.Version]);
    }

    /// <summary>A name or a key of many megabytes is copied more often than a state, for which the limit of a line is made.</summary>
    private static TransferRecord ReadWithinHeap(LineFields fields)
    {
        try
        {
            return ReadRecord(fields);
        }
        catch (OutOfMemoryException)
        {
            throw fields.Invalid(null, "is too large for the memory that this process has left");
        }
    }

    private static TransferRecord ReadRecord(LineFields fields)
    {
        string kind = fields.OneOf(State, Reminder, TransferFields.Document, ReminderBase64);
        if (kind is Reminder or ReminderBase64)
        {
            return ReadReminder(fields, kind);
        }

        fields.AllowOnly($"a {kind}", kind == State ? StateFields : DocumentFields);
        string name = kind == State ? StorageGroups.NameOf(fields.Text(State), ReadGrain(fields)) : fields.Text(kind);
        if (!StateNames.IsState(name) || !DocumentNames.Fits(name))
        {
            throw fields.Wanted(kind, "the name that an export has given");
        }

        string storage = fields.Has(TransferFields.Storage) ? fields.Text(TransferFields.Storage) : ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME;
        string content = fields.Flag(Cleared) ? fields.OneOf(Cleared, Json, Text, Base64) : fields.OneOf(Json, Text, Base64);
        return new TransferRecord(storage, name, content == Cleared ? [] : WithMark(fields, ReadContent(fields, content)))
        {
            Line = fields.Number,
            ContentField = content,
            IsEarlier = fields.Flag(Earlier) && StateNames.IsAmbiguous(name),
        };
    }

    private static byte[] WithMark(LineFields fields, byte[] content)
    {
        if (!fields.Has(Serializer))
        {
            return content;
        }

        StateMark mark = StateMark.Parse(fields.Text(Serializer))
            ?? throw fields.Wanted(Serializer, "the name that an export has given, such as \"default\"");
        return mark.AddTo(content);
    }

    private static byte[] ReadContent(LineFields fields, string field)
    {
        byte[] content = field switch
        {
            Base64 => fields.Base64(field),
            Text => Encoding.UTF8.GetBytes(fields.Text(field)),
            _ when IsQuotedObject(fields.Raw(field)) => throw fields.Invalid(field, $"is a string with an object in it; remove the quoting, or name the field '{Text}'"),
            _ => fields.Raw(field).ToArray(),
        };
        return content.Length > 0 ? content : throw fields.Invalid(field, "is empty; leave a cleared state out");
    }

    private static GrainId ReadGrain(LineFields fields)
    {
        string typeField = fields.OneOf(TransferFields.Type, TypeBase64);
        byte[] type = typeField == TypeBase64 ? fields.Base64(typeField) : Encoding.UTF8.GetBytes(fields.Text(typeField));
        if (string.IsNullOrWhiteSpace(Encoding.UTF8.GetString(type)))
        {
            throw fields.Wanted(typeField, "the type of a grain, such as \"cart\"");
        }

        IdSpan key = fields.OneOf(Key, KeyBase64) == KeyBase64 ? new IdSpan(fields.Base64(KeyBase64))
            : fields.Text(Key, "a string; Orleans writes an integer key in hexadecimal, so 255 is \"FF\"") is { Length: > 0 } word ? IdSpan.Create(word)
            : default;
        return new GrainId(new GrainType(type), key);
    }

    private static TransferRecord ReadReminder(LineFields fields, string nameField)
    {
        fields.AllowOnly("a reminder", ReminderFields);
        ReminderEntry reminder = new()
        {
            ReminderName = nameField == Reminder ? fields.Text(Reminder) : ReadUnits(fields),
            GrainId = ReadGrain(fields),
            StartAt = ReadStart(fields),
            Period = ReadPeriod(fields),
        };
        return new TransferRecord(null, GroupReminders.NameOf(reminder.GrainId, reminder.ReminderName), GroupReminders.ContentOf(reminder))
        {
            Line = fields.Number,
        };
    }

    private static string ReadUnits(LineFields fields) => fields.Base64(ReminderBase64) is var bytes && bytes.Length % sizeof(char) == 0
        ? new string([.. bytes.Chunk(sizeof(char)).Select(static unit => (char)BinaryPrimitives.ReadUInt16LittleEndian(unit))])
        : throw fields.Wanted(ReminderBase64, "UTF-16 in base64");

    private static DateTime ReadStart(LineFields fields)
    {
        const string wanted = "a time with its zone, such as \"2030-01-31T08:00:00Z\"";
        return DateTimeOffset.TryParseExact(
            fields.Text(Start, wanted), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset start)
            ? start.UtcDateTime
            : throw fields.Wanted(Start, wanted);
    }

    private static TimeSpan ReadPeriod(LineFields fields)
    {
        const string wanted = $"days.hh:mm:ss, like 7.00:00:00, or {DurationText.Allowed}";
        string text = fields.Text(Period, wanted);
        TimeSpan period = default;

        // Other tools write 05:00 for five minutes, and .NET reads five hours.
        bool isRead = text.AsSpan().Count(':') is 0 or 2 && DurationText.TryParse(text, out period);
        return isRead && period > TimeSpan.Zero ? period : throw fields.Wanted(Period, isRead ? "more than zero" : wanted);
    }
}
