using System.Reflection;
using System.Reflection.Metadata;

namespace RaftOrleans.Library;

/// <summary>Finds the fields that hot reloads add to an assembly. Not thread-safe.</summary>
/// <remarks>
/// A type lists its old fields until .NET reports the reload, which is after the edited code has begun to run. But a new field has the
/// next metadata token at once.
/// </remarks>
internal sealed class AddedFields(Assembly assembly)
{
    private const int FirstToken = 0x0400_0001;

    private int? _nextToken = FirstToken + CountCompiled(assembly);

    /// <summary>The next field that no call has returned yet; null if there is none.</summary>
    public FieldInfo? TakeNext()
    {
        try
        {
            FieldInfo? field = _nextToken is { } token ? assembly.ManifestModule.ResolveField(token) : null;
            _nextToken++;
            return field;
        }
        catch (Exception absent)
            when (absent is ArgumentException or MissingMemberException or TypeLoadException or BadImageFormatException)
        {
            // Only an exception tells that a token is unused, or that the runtime is still adding its field.
            return null;
        }
    }

    /// <returns>Null for an assembly that was generated at run time.</returns>
    private static unsafe int? CountCompiled(Assembly assembly) =>
        assembly.TryGetRawMetadata(out byte* start, out int length) ? new MetadataReader(start, length).FieldDefinitions.Count : null;
}
