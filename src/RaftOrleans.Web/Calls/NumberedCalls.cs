using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Marks the routes that are about one group, and the requests whose group has numbered nodes.</summary>
internal sealed class NumberedCalls
{
    public static NumberedCalls Mark { get; } = new();
}

internal static class NumberedCallExtensions
{
    extension(HttpContext context)
    {
        public bool IsAboutOneGroup => context.GetEndpoint()?.Metadata.GetMetadata<NumberedCalls>() is not null;

        /// <summary>Whether the answer, or the problem, names nodes by numbers.</summary>
        public bool HasNumberedNodes
        {
            get => context.Features.Get<NumberedCalls>() is not null;
            set => context.Features.Set(value ? NumberedCalls.Mark : null);
        }
    }
}
