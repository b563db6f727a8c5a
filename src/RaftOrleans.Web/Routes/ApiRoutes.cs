using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace RaftOrleans.Web;

/// <summary>Routes below a common path, under a common heading in the description.</summary>
/// <param name="tag">The heading.</param>
/// <param name="isDescribed">False for second spellings of routes that are described already.</param>
internal sealed class ApiRoutes(IEndpointRouteBuilder routes, string tag, bool isDescribed = true)
{
    private static readonly QueryDescription Timeout =
        new(ApiCall.TimeoutName, "How long the server may try, in milliseconds; at most Http:RequestTimeout of the server.");

    public ApiRoute Get(string pattern, string summary, ApiHandler handler) => Add(HttpMethods.Get, pattern, summary, handler);

    public ApiRoute Post(string pattern, string summary, ApiHandler handler) => Add(HttpMethods.Post, pattern, summary, handler);

    public ApiRoute Patch(string pattern, string summary, ApiHandler handler) => Add(HttpMethods.Patch, pattern, summary, handler);

    public ApiRoute Delete(string pattern, string summary, ApiHandler handler) => Add(HttpMethods.Delete, pattern, summary, handler);

    private ApiRoute Add(string method, string pattern, string summary, ApiHandler handler)
    {
        IEndpointConventionBuilder endpoint = routes.MapMethods(pattern, [method], new ApiEndpoint(handler).InvokeAsync);
        endpoint.WithMetadata(ApiEndpoint.Method);
        endpoint.WithTags(tag);
        endpoint.WithSummary(summary);
        endpoint.WithMetadata(Timeout);
        if (!isDescribed)
        {
            endpoint.ExcludeFromDescription();
        }

        // A wrong timeout or token fails every route.
        return new ApiRoute(endpoint).Fails(StatusCodes.Status400BadRequest, StatusCodes.Status401Unauthorized);
    }
}

/// <summary>The description of one route. It does not change how the route is served.</summary>
internal sealed class ApiRoute(IEndpointConventionBuilder endpoint)
{
    private const string Json = "application/json";

    public ApiRoute Takes<TBody>(bool isOptional = false) => Takes(typeof(TBody), isOptional);

    public ApiRoute Takes(Type body, bool isOptional = false) => With(new AcceptsMetadata([Json], body, isOptional));

    public ApiRoute Answers<TAnswer>(int status = StatusCodes.Status200OK) =>
        With(new ProducesResponseTypeMetadata(status, typeof(TAnswer), [Json]));

    /// <summary>An answer of another type than JSON.</summary>
    public ApiRoute AnswersText(string contentType) =>
        With(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(string), [contentType]));

    public ApiRoute Fails(params int[] statuses)
    {
        foreach (int status in statuses)
        {
            With(new ProducesResponseTypeMetadata(status, typeof(ProblemDetails), [Problem.ContentType]));
        }

        return this;
    }

    public ApiRoute Query(string name, string meaning) => With(new QueryDescription(name, meaning));

    /// <summary>The query parameters that <see cref="KeyValueReadRoutes.Consistency"/> reads.</summary>
    /// <param name="consistencies">The consistencies, the default among them.</param>
    public ApiRoute Consistency(string consistencies) =>
        Query("consistency", consistencies)
            .Query("max_age_ms", "For bounded: how old the state may be; default 0.")
            .Query("min_index", "For session: the index that must be applied; default 0.");

    private ApiRoute With(object metadata)
    {
        endpoint.WithMetadata(metadata);
        return this;
    }
}

/// <summary>The description of a query parameter.</summary>
/// <param name="Meaning">Its meaning and allowed values.</param>
internal sealed record QueryDescription(string Name, string Meaning);

/// <summary>The replies of the routes. The project imports its members into every file.</summary>
internal static class Replies
{
    public static IResult Json<TAnswer>(TAnswer answer, int status = StatusCodes.Status200OK) => new JsonReply(answer, status);

    /// <summary>The reply to a control that was carried out.</summary>
    public static IResult Done(string message, params IEnumerable<NodeId> nodes) =>
        Json(new ControlAnswer(true, message, [.. nodes.Select(node => node.ToString())]));

    /// <summary>The framework's own result looks for a logger in the services of each request, and sends chunks instead of a length.</summary>
    private sealed class JsonReply(object? answer, int status) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(answer, ApiJson.For(httpContext).GetTypeInfo(answer?.GetType() ?? typeof(object)));
            HttpResponse response = httpContext.Response;
            (response.StatusCode, response.ContentType, response.ContentLength) = (status, "application/json; charset=utf-8", json.Length);
            return response.Body.WriteAsync(json).AsTask();
        }
    }
}
