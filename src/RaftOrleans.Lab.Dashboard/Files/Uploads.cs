using Microsoft.AspNetCore.Components.Forms;
using Microsoft.JSInterop;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>Reads the files that a user has chosen in the browser.</summary>
internal static class Uploads
{
    /// <summary>Whether the browser has failed to send a file. Blazor reports an upload that stalls as a timeout.</summary>
    public static bool IsBroken(Exception failure) => failure is IOException or JSException or TimeoutException;

    /// <exception cref="LabException">The file is too large or not text, or the browser has failed to send it.</exception>
    public static async Task<string> ReadTextAsync(IBrowserFile file, long maxBytes, CancellationToken cancellation)
    {
        if (file.Size > maxBytes)
        {
            throw new LabException(LabFailure.Invalid, SearchTexts.TooLarge(maxBytes));
        }

        try
        {
            await using Stream content = file.OpenReadStream(maxBytes, cancellation);
            byte[] bytes = new byte[file.Size];
            await content.ReadExactlyAsync(bytes, cancellation);
            return TextFile.Decode(bytes);
        }
        catch (TextFormatException failure)
        {
            throw new LabException(LabFailure.Invalid, $"{file.Name}, {failure.Message}", failure);
        }
        catch (Exception failure) when (IsBroken(failure))
        {
            throw new LabException(LabFailure.Invalid, SearchTexts.Unreadable, failure);
        }
    }
}
