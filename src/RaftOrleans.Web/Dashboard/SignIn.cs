using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;

namespace RaftOrleans.Web;

/// <summary>The page where users enter the access token, because a browser cannot send it as a header with a typed address.</summary>
internal static class SignIn
{
    public const string Path = "/sign-in";

    /// <summary>Adds the page. It keeps the query, which is the page that the user wanted.</summary>
    public static void Map(IEndpointRouteBuilder routes, string contentSecurityPolicy)
    {
        routes.MapGet(Path, context => ShowAsync(context, isWrong: false)).ExcludeFromDescription();
        routes.MapPost(Path, EnterAsync).ExcludeFromDescription();

        Task ShowAsync(HttpContext context, bool isWrong)
        {
            context.Response.Headers[HeaderNames.ContentSecurityPolicy] = contentSecurityPolicy;
            context.Response.Headers.CacheControl = "no-store";
            return new RazorComponentResult<SignInPage>(new { IsWrong = isWrong }).ExecuteAsync(context);
        }

        async Task EnterAsync(HttpContext context)
        {
            AccessToken access = context.RequestServices.GetRequiredService<AccessToken>();
            string token = context.Request.HasFormContentType
                ? (await context.Request.ReadFormAsync(context.RequestAborted))["token"].ToString()
                : "";
            if (!access.IsRight(token))
            {
                context.Response.StatusCode = StatusCodes.Status403Forbidden;
                await ShowAsync(context, isWrong: true);
                return;
            }

            access.Remember(context);
            context.Response.StatusCode = StatusCodes.Status303SeeOther;
            context.Response.Headers.Location = $"{context.Request.PathBase}/{context.Request.QueryString}";
        }
    }
}

/// <summary>Words of the page that asks for the access token.</summary>
internal static class SignInTexts
{
    public const string Heading = "Access token required";
    public const string Explanation = "It is the setting Http:Token of the host. This browser remembers that you gave it, until you close it.";
    public const string Token = "Access token";
    public const string Wrong = "This is not the host's token.";
    public const string Enter = "Enter";
}
